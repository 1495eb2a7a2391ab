import Glibc
import QuloudCore
import QuloudCrypto
import QuloudSystem

/// A request body that is too large for memory. The file is deleted when the last reference goes. Its calls block.
final class BodyFile: Sendable, Equatable {
    /// Left free for the node's catalog.
    private static let reserve: Int64 = 256 << 20

    let path: String
    private let file: FileDescriptor

    /// - Parameter size: what the client has announced.
    init(in folder: String, size: Int) throws {
        try Self.requireSpace(in: FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY), Int64(size) * 2)
        path = "\(folder)/upload-\(RandomSource.bytes32().hex.prefix(16))"
        file = try FileDescriptor.open(Array(path.utf8), O_WRONLY | O_CREAT | O_EXCL, mode: 0o600)
    }

    deinit {
        // SQLite may have opened it.
        for ending in ["", "-wal", "-shm", "-journal"] { unlink(path + ending) }
    }

    func write(_ bytes: [UInt8], at offset: Int) throws {
        try Self.requireSpace(in: file, Int64(offset))
        try file.write(bytes, from: 0, count: bytes.count, at: Int64(offset))
    }

    /// The backup makes a copy, so a body needs its size twice.
    private static func requireSpace(in place: FileDescriptor, _ size: Int64) throws {
        guard try place.room().free >= size + reserve else { throw Failure(.failed, "its disk is too full") }
    }

    static func == (left: BodyFile, right: BodyFile) -> Bool { left === right }
}
