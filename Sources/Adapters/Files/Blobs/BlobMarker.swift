import Glibc
import QuloudCore
import QuloudCrypto
import QuloudSystem

/// The file in a blob directory that tells its format and which store it is. Written last when a store is made: a directory
/// without it is none.
enum BlobMarker {
    static let name = Array("format".utf8)
    /// Only own stores have it: they must open with nothing but the recovery phrase.
    static let copyName = Array("format.copy".utf8)
    private static let format = "quloud blobs 2"
    /// Without packs. Older versions must not open a store that has some, or they would quarantine them.
    private static let formerFormat = "quloud blobs 1"
    private static let sizeMax = 256

    static func write(_ id: StoreID, in root: FileDescriptor, at path: SystemPath, as name: [UInt8] = name)
        throws(Errno)
    {
        let text = "\(format)\nstore \(id)\n"
        try AtomicFile.write(Array(text.utf8), to: path + [UInt8(ascii: "/")] + name, permissions: 0o600)
    }

    /// The store that the directory is; `nil` when there is no marker. Throws `EMEDIUMTYPE` when it has another format.
    static func read(in root: FileDescriptor) throws(Errno) -> StoreID? {
        do {
            if let id = try content(in: root)?.id { return id }
        } catch {
            guard let id = copy(in: root) else { throw error }
            return id
        }
        // A copy that cannot be read does not mean that there is no store.
        return try content(in: root, of: copyName)?.id
    }

    /// A damaged marker that has its copy is left to the store's owner, which also reports it.
    static func isCurrent(in root: FileDescriptor) throws(Errno) -> Bool {
        do {
            guard let found = try content(in: root) else { return copy(in: root) != nil }
            return found.format == format
        } catch {
            guard copy(in: root) != nil else { throw error }
            return true
        }
    }

    private static func copy(in root: FileDescriptor) -> StoreID? { (try? content(in: root, of: copyName))?.id }

    private static func content(in root: FileDescriptor, of name: [UInt8] = name) throws(Errno) -> (
        id: StoreID, format: String
    )? {
        let bytes: [UInt8]
        do throws(Errno) {
            let file = try root.open(name, O_RDONLY | O_NONBLOCK | O_NOFOLLOW)
            bytes = try file.read(at: 0, count: sizeMax)
        } catch  where error.code == ENOENT {
            return nil
        }
        let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n", omittingEmptySubsequences: false)
        guard lines.count == 3, lines[0] == format || lines[0] == formerFormat, lines[1].hasPrefix("store "),
            lines[2].isEmpty,
            let id = StoreID(hex: String(lines[1].dropFirst(6)))
        else { throw Errno(EMEDIUMTYPE, "read the format") }
        return (id, String(lines[0]))
    }

    static func draw() -> StoreID? { Bytes32(systemRandomBytes(32)).map(StoreID.init) }
}
