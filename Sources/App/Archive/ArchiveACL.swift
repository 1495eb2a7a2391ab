import CArchive
import QuloudCore

/// A POSIX access control list, translated from the extended attribute that Linux keeps it in to libarchive's entries.
/// bsdtar ignores that attribute, and a file without its list would give the list's mask to its group.
struct ArchiveACL {
    private let type: Int32
    private var entries: [(tag: Int32, permissions: Int32, id: Int32)] = []

    private static let header: [UInt8] = [2, 0, 0, 0]
    private static let tags: [UInt32: Int32] = [
        0x01: ARCHIVE_ENTRY_ACL_USER_OBJ, 0x02: ARCHIVE_ENTRY_ACL_USER, 0x04: ARCHIVE_ENTRY_ACL_GROUP_OBJ,
        0x08: ARCHIVE_ENTRY_ACL_GROUP, 0x10: ARCHIVE_ENTRY_ACL_MASK, 0x20: ARCHIVE_ENTRY_ACL_OTHER,
    ]

    /// Nil for any other attribute, and for a list that cannot be translated; these are archived as they are.
    init?(_ xattr: ExtendedAttribute) {
        switch xattr.name {
        case ExtendedAttribute.accessControl: type = ARCHIVE_ENTRY_ACL_TYPE_ACCESS
        case ExtendedAttribute.defaultAccessControl: type = ARCHIVE_ENTRY_ACL_TYPE_DEFAULT
        default: return nil
        }
        let value = xattr.value
        guard value.starts(with: Self.header), value.count % 8 == Self.header.count else { return nil }
        for start in stride(from: Self.header.count, to: value.count, by: 8) {
            let (kind, permissions) = (Self.number(value[start..<start + 2]), Int32(value[start + 2] & 7))
            let isNamed = kind == 0x02 || kind == 0x08
            guard let tag = Self.tags[kind],
                let id = isNamed ? Int32(exactly: Self.number(value[start + 4..<start + 8])) : -1
            else { return nil }
            entries.append((tag, permissions, id))
        }
    }

    func add(to raw: OpaquePointer) {
        for entry in entries { archive_entry_acl_add_entry(raw, type, entry.permissions, entry.tag, entry.id, nil) }
    }

    private static func number(_ littleEndian: ArraySlice<UInt8>) -> UInt32 {
        littleEndian.reversed().reduce(0) { $0 << 8 | UInt32($1) }
    }
}
