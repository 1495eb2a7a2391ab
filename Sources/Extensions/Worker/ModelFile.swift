import Glibc
import QuloudCrypto
import QuloudSystem

/// A model in a sealed file in memory. It is hashed while it is copied there, so the digest is that of what runs.
package struct ModelFile: Sendable {
    package let digest: Bytes32
    let file: FileDescriptor
    let size: Int64

    static let pool = BlockingPool(label: "quloud.models", width: 1)
    static let pieceSize = 4 << 20

    /// - Parameter read: the bytes from an offset on; none at the end.
    package init(reading read: (Int64) async throws -> [UInt8]) async throws {
        let file = try FileDescriptor.inMemory()
        var hasher = SHA256Hasher()
        var size: Int64 = 0
        while case let piece = try await read(size), !piece.isEmpty {
            try Task.checkCancellation()
            try file.write(piece, from: 0, count: piece.count, at: size)
            hasher.update(piece)
            size += Int64(piece.count)
        }
        try file.seal()
        (self.file, self.size, digest) = (file, size, hasher.finalize())
    }

    package init(path: String) async throws {
        let source = try await Self.pool.run { try FileDescriptor.open(Array(path.utf8), O_RDONLY | O_NONBLOCK) }
        try await self.init { offset in try await Self.pool.run { try source.read(at: offset, count: Self.pieceSize) } }
    }
}
