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
        for event in events {
            event.fields.forEachValue(reducingNamesFrom: Self.basis, by: Self.add) { name, value in
                seen.insert(Self.hash(name: name, value: value))
            }
        }
        let count = min(max(seen.count * Self.bitsPerValue / 8, 8), Self.countMax)
        var bits = [UInt8](repeating: 0, count: count)
        for hash in seen { for place in Self.places(of: hash, in: count) { bits[place / 8] |= 1 << (place % 8) } }
        self.bits = bits
    }

    package func mayHave(_ field: LogField) -> Bool {
        guard !bits.isEmpty else { return true }
        let hash = Self.hash(name: Self.add(Self.basis, field.name), value: field.value)
        return Self.places(of: hash, in: bits.count).allSatisfy { bits[$0 / 8] & 1 << ($0 % 8) != 0 }
    }

    private static func places(of hash: UInt64, in count: Int) -> [Int] {
        (0..<UInt64(probes)).map { Int((hash >> 32 &+ $0 &* (hash & 0xFFFF_FFFF | 1)) % UInt64(count * 8)) }
    }

    private static let basis: UInt64 = 0xCBF2_9CE4_8422_2325

    /// Continues an FNV-1a hash.
    private static func add(_ hash: UInt64, _ bytes: [UInt8]) -> UInt64 {
        bytes.reduce(hash) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
    }

    /// FNV-1a, stirred once more so that all bits depend on all bytes.
    /// - Parameter name: the hash of the name alone.
    private static func hash(name: UInt64, value: [UInt8]) -> UInt64 {
        var hash = add(add(name, [0]), value)
        hash = (hash ^ hash >> 33) &* 0xFF51_AFD7_ED55_8CCD
        return hash ^ hash >> 33
    }
}
