import QuloudCore

/// A slice that a step of a restore will write. Its room in memory is given back when the step and the fetch have let go.
///
/// The cache keeps only the slice itself: room that was held for later files would never come back to a reader that waits for it.
final class AwaitedSlice: Sendable {
    /// A chunk to be fetched, and the slice whose room it uses.
    typealias Fetch = (order: ChunkOrder, room: AwaitedSlice)

    let slice: ChunkSlice
    private let size: Int
    private let gate: ByteGate

    /// Waits until the gate has room for `size` bytes.
    init(_ slice: ChunkSlice, size: Int, in gate: ByteGate) async throws {
        try await gate.enter(size)
        self.slice = slice
        self.size = size
        self.gate = gate
    }

    deinit { gate.leave(size) }
}
