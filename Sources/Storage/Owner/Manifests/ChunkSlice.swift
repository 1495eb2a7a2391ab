import QuloudCore

/// The bytes of a segment, once its chunk has arrived.
final class ChunkSlice: Sendable {
    struct Content: Sendable {
        let storage: [UInt8]
        let range: Range<Int>

        var bytes: ArraySlice<UInt8> { storage[range] }
    }

    let length: Int
    let content = Promise<Content>()
    private let offset: Int

    init(offset: Int, length: Int) { (self.offset, self.length) = (offset, length) }

    /// A part is copied, so that it does not keep the whole chunk in memory.
    func cut(from chunk: OpenedChunk) throws -> Content {
        guard let range = chunk.range(of: length, at: offset) else { throw ManifestError.damaged }
        if length == chunk.bytes.count { return Content(storage: chunk.payload, range: range) }
        return Content(storage: Array(chunk.payload[range]), range: 0..<length)
    }
}

/// A chunk to be fetched, and the slices that wait for it.
struct ChunkOrder: Sendable {
    /// A slice that was given up in the meantime is not copied.
    private struct Recipient {
        weak var slice: ChunkSlice?
    }

    let ref: ChunkRef
    private let recipients: [Recipient]

    init(_ ref: ChunkRef, for slices: [ChunkSlice]) {
        self.ref = ref
        recipients = slices.map { Recipient(slice: $0) }
    }

    func deliver(_ result: Result<OpenedChunk, any Error>) {
        for recipient in recipients {
            guard let slice = recipient.slice else { continue }
            slice.content.fulfil(Result { try slice.cut(from: result.get()) })
        }
    }
}
