import QuloudCore
import QuloudCrypto

/// A run of a file's bytes whose chunk may not be sealed yet.
package struct PendingSegment: Sendable {
    package let fileOffset: Int64
    package let length: Int
    package let slot: ChunkSlot
    package let chunkOffset: Int
    /// SHA-256 of these bytes; `nil` when they are the whole chunk, which knows it.
    package let digest: Bytes32?

    package init(fileOffset: Int64, length: Int, slot: ChunkSlot, chunkOffset: Int, digest: Bytes32?) {
        (self.fileOffset, self.length, self.slot) = (fileOffset, length, slot)
        (self.chunkOffset, self.digest) = (chunkOffset, digest)
    }

    init(_ settled: Segment) {
        self.init(
            fileOffset: settled.fileOffset, length: settled.length, slot: ChunkSlot(settled: settled.chunk),
            chunkOffset: settled.chunkOffset, digest: settled.digest)
    }

    /// Waits until its chunk is sealed.
    func settled() async throws -> Segment {
        let chunk = try await slot.value()
        return Segment(
            fileOffset: fileOffset, length: length, chunk: chunk.ref, chunkOffset: chunkOffset,
            digest: digest ?? chunk.digest)
    }
}
