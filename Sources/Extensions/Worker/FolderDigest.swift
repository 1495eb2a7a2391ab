import Glibc
import QuloudCore
import QuloudCrypto
import QuloudSystem
import Synchronization

/// The SHA-256 of a folder: the sorted paths and modes of all that is in it, each with its content's hash or its target.
///
/// A file is read again only if its inode, size or change time differs, none of which a program can set back.
package final class FolderDigest: Sendable {
    private let folder: String
    private let known = Mutex<[[UInt8]: (status: FileStatus, hash: Bytes32)]>([:])
    private let pool = BlockingPool(label: "quloud.runtime", width: 1)

    package init(_ folder: String) { self.folder = folder }

    package func value() async throws(Errno) -> Bytes32 {
        try await pool.run { [self] () throws(Errno) in
            var hasher = SHA256Hasher()
            try add(FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY), at: [], to: &hasher)
            return hasher.finalize()
        }
    }

    private func add(_ directory: FileDescriptor, at place: [UInt8], to hasher: inout SHA256Hasher) throws(Errno) {
        for name in try directory.names().sorted(by: { $0.lexicographicallyPrecedes($1) }) {
            let (path, status) = (place + [UInt8(ascii: "/")] + name, try directory.status(of: name))
            var entry = WireWriter()
            entry.put(long: path)
            entry.put(status.permissions)
            switch status.kind {
            case .file: entry.put(long: [1] + (try hash(of: name, in: directory, path, status)).bytes)
            case .symlink: entry.put(long: [2] + (try directory.target(of: name)))
            case .directory: entry.put(long: [3])
            // A socket would be a way out of the sandbox.
            default:
                throw Errno(EINVAL, "use \(String(decoding: path, as: UTF8.self)), which is no file, folder or link")
            }
            hasher.update(entry.bytes)
            if status.kind == .directory { try add(directory.openForReading(name, O_DIRECTORY), at: path, to: &hasher) }
        }
    }

    private func hash(of name: [UInt8], in directory: FileDescriptor, _ path: [UInt8], _ status: FileStatus)
        throws(Errno) -> Bytes32
    {
        if let earlier = known.withLock({ $0[path] }), earlier.status == status { return earlier.hash }
        let (file, began) = (try directory.openForReading(name), time(nil))
        var hasher = SHA256Hasher()
        for offset in stride(from: 0, to: status.size, by: 1 << 20) {
            hasher.update(try file.read(at: offset, count: 1 << 20))
        }
        let hash = hasher.finalize()
        // A change within the same tick of the file system's clock would not show.
        if status.changedSeconds < began - 2 { known.withLock { $0[path] = (status, hash) } }
        return hash
    }
}
