/// A set of small numbers, such as positions in a pack. Bit 0 of the first byte stands for 0.
package struct BitMask: Hashable, Sendable {
    /// Never ends with a zero, so that equal sets have equal bytes.
    package private(set) var bytes: [UInt8] = []

    package init(_ members: some Sequence<Int>) { for member in members { insert(member) } }

    package init(bytes: [UInt8]) { self.bytes = Array(bytes.reversed().drop { $0 == 0 }.reversed()) }

    package var isEmpty: Bool { bytes.isEmpty }

    package var count: Int { bytes.reduce(0) { $0 + $1.nonzeroBitCount } }

    /// In ascending order.
    package var members: [Int] { (0..<8 * bytes.count).filter(contains) }

    package func contains(_ member: Int) -> Bool {
        bytes.indices.contains(member >> 3) && bytes[member >> 3] & 1 << (member & 7) != 0
    }

    package mutating func formUnion(_ other: BitMask) {
        bytes += repeatElement(0, count: max(0, other.bytes.count - bytes.count))
        for (index, byte) in other.bytes.enumerated() { bytes[index] |= byte }
    }

    package mutating func insert(_ member: Int) {
        while bytes.count <= member >> 3 { bytes.append(0) }
        bytes[member >> 3] |= 1 << (member & 7)
    }
}
