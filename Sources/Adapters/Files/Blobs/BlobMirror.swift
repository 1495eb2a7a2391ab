import Glibc
import QuloudCore
import QuloudCrypto
import QuloudSystem

/// Copies a blob directory that may be in use. The copy gets its marker last, so it is no store until it is whole.
/// Every call blocks.
package struct BlobMirror: Sendable {
    private let source: SystemPath
    private let target: SystemPath
    private static let pieceSize: Int64 = 4 << 20

    package init(from source: String, to target: String) {
        (self.source, self.target) = (Array(source.utf8), Array(target.utf8))
    }

    private func open(_ path: SystemPath) throws(Errno) -> FileDescriptor {
        try FileDescriptor.open(path, O_RDONLY | O_DIRECTORY)
    }

    /// Whether the target has been made a store.
    package func isSealed() throws(Errno) -> Bool { try BlobMarker.read(in: open(target)) != nil }

    package func unseal() throws(Errno) { _ = try AtomicFile.remove(target + [UInt8(ascii: "/")] + BlobMarker.name) }

    /// Brings the target up to date. A second run copies only what has changed.
    /// - Parameter progress: gets the bytes of each file that is done.
    package func update(progress: (Int64) -> Void = { _ in }) throws(Errno) {
        try mirror(try open(source), to: try open(target), progress)
    }

    /// Only while nothing writes to the source.
    package func seal() throws(Errno) {
        // An empty mount point would be mirrored as an empty store.
        guard let id = try BlobMarker.read(in: open(source)) else { throw Errno(ENOENT, "find the store") }
        try update()
        try BlobMarker.write(id, in: open(target), at: target)
    }

    /// Deletes the store in the source, the marker first. Whatever else lies there stays.
    package func removeSource() throws(Errno) {
        guard FileAccess.exists(source.text) else { return }
        _ = try AtomicFile.remove(source + [UInt8(ascii: "/")] + BlobMarker.name)
        let root = try open(source)
        for name in try root.names() where Self.isPart(name) || name.elementsEqual("lock".utf8) {
            try root.remove(name)
        }
        rmdir(source.text)
    }

    private static func isPart(_ name: [UInt8]) -> Bool {
        name.count == 2 && name.allSatisfy("0123456789abcdef".utf8.contains)
            || ["tmp", "quarantine"].contains { name.elementsEqual($0.utf8) }
    }

    private func mirror(_ from: FileDescriptor, to: FileDescriptor, _ progress: (Int64) -> Void) throws(Errno) {
        guard try BlobMarker.read(in: from) != nil else { throw Errno(ENOENT, "find the store") }
        for folder in try from.names() where Self.isPart(folder) {
            do { try to.makeDirectory(folder, mode: 0o700) } catch  where error.code == EEXIST {}
            let (old, new) = (try from.openForReading(folder, O_DIRECTORY), try to.openForReading(folder, O_DIRECTORY))
            let names = try old.names().filter { !SystemEntry.matches(bytes: $0) }
            for name in Set(try new.names()).subtracting(names) where !SystemEntry.matches(bytes: name) {
                try new.remove(name)
            }
            for name in names {
                // The holder may have deleted it meanwhile.
                do { progress(try copy(name, from: old, to: new)) } catch
                    where error.code == ENOENT && (try? old.status(of: name)) == nil
                {}
            }
            try new.sync()
        }
        try to.sync()
    }

    private func copy(_ name: [UInt8], from: FileDescriptor, to: FileDescriptor) throws(Errno) -> Int64 {
        let old = try from.openForReading(name)
        let status = try old.status()
        guard status.kind == .file else { return 0 }
        if let known = try? to.status(of: name), known.size == status.size,
            known.modifiedSeconds == status.modifiedSeconds,
            known.modifiedNanoseconds == status.modifiedNanoseconds
        {
            return status.allocated
        }
        let isSettled = Int64(time(nil)) - status.modifiedSeconds > 2
        let new = try to.open(name, O_RDWR | O_CREAT | O_TRUNC | O_NOFOLLOW, mode: 0o600)
        var written: [(offset: Int64, count: Int, hash: Bytes32)] = []
        for range in try old.dataRanges(size: status.size) {
            for offset in stride(from: range.lowerBound, to: range.upperBound, by: Int(Self.pieceSize)) {
                let bytes = try old.read(at: offset, count: Int(min(Self.pieceSize, range.upperBound - offset)))
                try new.write(bytes, from: 0, count: bytes.count, at: offset)
                written.append((offset, bytes.count, SHA256.hash(bytes)))
            }
        }
        try new.truncate(to: status.size)
        try new.sync()
        for piece in written where SHA256.hash(try new.readUncached(at: piece.offset, count: piece.count)) != piece.hash
        {
            throw Errno(EIO, "read back the copy")
        }
        // The time says that the copy is confirmed. A file that has just been written may change again within the same tick.
        try new.setModified(seconds: isSettled ? status.modifiedSeconds : 0, nanoseconds: status.modifiedNanoseconds)
        return status.allocated
    }
}
