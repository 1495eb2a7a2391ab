/// A POSIX ACL, as its extended attribute holds it.
struct AccessList {
    struct Entry {
        enum Subject: Equatable {
            case owner, owningGroup, mask, others
            case user(UInt32)
            case group(UInt32)
        }

        let subject: Subject
        let permissions: UInt8
    }

    let entries: [Entry]

    var writers: [Entry] { entries.filter { $0.permissions & 0o2 != 0 } }

    /// A request may repeat the attribute, and any one of them could end up in force.
    init(_ attributes: EntryAttributes, named name: [UInt8]) {
        entries = attributes.xattrs.filter { $0.name == name }.flatMap { Self.entries(in: $0.value) }
    }

    /// After four bytes of version, each entry has a tag (2), permissions (2) and a number (4), all little-endian.
    private static func entries(in list: [UInt8]) -> [Entry] {
        stride(from: 4, to: list.count - 7, by: 8).map { start in
            let number = list[start + 4..<start + 8].reversed().reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
            let subject: Entry.Subject =
                switch list[start] {
                case 0x01: .owner
                case 0x02: .user(number)
                case 0x04: .owningGroup
                case 0x08: .group(number)
                case 0x10: .mask
                default: .others
                }
            return Entry(subject: subject, permissions: list[start + 2])
        }
    }
}
