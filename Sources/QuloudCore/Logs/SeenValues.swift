/// Which values the events of a batch have in which fields: a Bloom filter, so that a question for one value skips the batches without it. It
/// may take a batch for one that has the value, and never the other way round.
package struct SeenValues: Sendable, Equatable {
    /// Bits for each value: one batch in thirty is looked into for nothing.
    private static let bitsPerValue = 8
    package static let countMax = 16 << 10
    private static let probes = 4

    /// Empty: nothing is known, and anything may be there.
    package let bits: [UInt8]

    /// As it is in a batch, or in the spool.
    package init(bits: [UInt8]) { self.bits = bits }

    package init(in events: some Sequence<EventText>) {
        var seen: Set<UInt64> = []
        for event in events { for field in event.fields { seen.insert(Self.hash(field)) } }
        let count = min(max(seen.count * Self.bitsPerValue / 8, 8), Self.countMax)
        var bits = [UInt8](repeating: 0, count: count)
        for hash in seen { for place in Self.places(of: hash, in: count) { bits[place / 8] |= 1 << (place % 8) } }
        self.bits = bits
    }

    package func mayHave(_ field: LogField) -> Bool {
        guard !bits.isEmpty else { return true }
        return Self.places(of: Self.hash(field), in: bits.count).allSatisfy { bits[$0 / 8] & 1 << ($0 % 8) != 0 }
    }

    private static func places(of hash: UInt64, in count: Int) -> [Int] {
        (0..<UInt64(probes)).map { Int((hash >> 32 &+ $0 &* (hash & 0xFFFF_FFFF | 1)) % UInt64(count * 8)) }
    }

    /// FNV-1a, stirred once more so that all bits depend on all bytes.
    private static func hash(_ field: LogField) -> UInt64 {
        var hash: UInt64 = 0xCBF2_9CE4_8422_2325
        func add(_ byte: UInt8) { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3 }
        field.name.forEach(add)
        add(0)
        field.value.forEach(add)
        hash = (hash ^ hash >> 33) &* 0xFF51_AFD7_ED55_8CCD
        return hash ^ hash >> 33
    }
}
