import QuloudCore
import QuloudCrypto

/// How far a node went through a member's stock: the last window, with the sums before it and behind it.
struct StockRecord: Sendable, Equatable {
    let seed: Bytes32
    /// Behind which the last window began, and up to where it came.
    private(set) var start: ChunkID?
    private(set) var end: ChunkID?
    private(set) var window: StockWindow?
    private(set) var before = ProofSums()
    private(set) var now = ProofSums()

    init(seed: Bytes32, after: ChunkID?) { (self.seed, start, end) = (seed, after, after) }

    mutating func advance(_ window: StockWindow, _ sums: ProofSums, to position: ChunkID?) {
        (start, end, before, now) = (end, position, now, sums)
        self.window = window
    }

    /// `nil` for a place that is not an end of the last window.
    func sums(upTo place: ChunkID?) -> ProofSums? { place == end ? now : place == start ? before : nil }

    /// For the index: the node trusts what it wrote there.
    var encoded: [UInt8] {
        var writer = WireWriter(capacity: 20_000)
        writer.put(seed)
        for place in [start, end] { writer.put(place ?? ChunkID(Bytes32())) }
        writer.put(UInt8(window == nil ? 0 : 1))
        window?.write(to: &writer)
        for sums in [before, now] { sums.write(to: &writer) }
        return writer.bytes
    }

    init(encoded: [UInt8]) throws(WireError) {
        var reader = WireReader(encoded)
        seed = try reader.bytes32()
        let places = (try reader.id(ChunkID.self), try reader.id(ChunkID.self))
        (start, end) = (places.0.value.isZero ? nil : places.0, places.1.value.isZero ? nil : places.1)
        window = try reader.integer(UInt8.self) == 1 ? try StockWindow(from: &reader) : nil
        (before, now) = (try ProofSums(from: &reader), try ProofSums(from: &reader))
        try reader.finish()
    }
}
