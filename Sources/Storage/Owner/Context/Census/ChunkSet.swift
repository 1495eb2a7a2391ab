import QuloudCore

/// A set of chunks by their numbers in the catalog: one bit each, and nothing for a stretch without any.
struct ChunkSet: Sendable, Equatable {
    private(set) var stretches: [Int: BitMask] = [:]

    init(_ numbers: some Sequence<Int> = []) {
        for number in numbers {
            stretches[number / ChunkStretch.length, default: BitMask([])].insert(number % ChunkStretch.length)
        }
    }

    /// Every number up to `last`.
    init(upTo last: Int) {
        let whole = BitMask(0..<ChunkStretch.length)
        for stretch in 0..<last / ChunkStretch.length { stretches[stretch] = whole }
        stretches[last / ChunkStretch.length] = BitMask(0...last % ChunkStretch.length)
    }

    func contains(_ number: Int) -> Bool {
        stretches[number / ChunkStretch.length]?.contains(number % ChunkStretch.length) == true
    }

    mutating func formUnion(_ other: ChunkSet) {
        for (stretch, marks) in other.stretches { stretches[stretch, default: BitMask([])].formUnion(marks) }
    }

    /// A mask's leading zeros are left out, since a part of a manifest often has a few chunks in many stretches.
    func write(to writer: inout WireWriter) {
        writer.put(stretches.count, as: UInt32.self)
        for (stretch, marks) in stretches.sorted(by: { $0.key < $1.key }) {
            let rest = marks.bytes.drop { $0 == 0 }
            writer.put(stretch, as: UInt32.self)
            writer.put(rest.startIndex, as: UInt16.self)
            writer.put(long: rest)
        }
    }

    init(from reader: inout WireReader) throws(WireError) {
        for _ in 0..<(try reader.integer(UInt32.self)) {
            let stretch = Int(try reader.integer(UInt32.self))
            let zeros = [UInt8](repeating: 0, count: Int(try reader.integer(UInt16.self)))
            stretches[stretch] = BitMask(bytes: zeros + (try reader.long(limit: ChunkStretch.length / 8)))
        }
    }
}
