/// A set of chunks by their numbers in the catalog: one bit for each, so that a million take 125 kB.
package struct ChunkMarks: Sendable {
    private var words: [UInt64] = []
    package init() {}

    package func contains(_ number: Int) -> Bool {
        let word = number >> 6
        return words.indices.contains(word) && words[word] & (1 << UInt64(number & 63)) != 0
    }

    /// False when it was there already.
    @discardableResult
    package mutating func insert(_ number: Int) -> Bool {
        guard number >= 0, !contains(number) else { return false }
        let word = number >> 6
        if word >= words.count { words += [UInt64](repeating: 0, count: max(word + 1 - words.count, words.count)) }
        words[word] |= 1 << UInt64(number & 63)
        return true
    }
}
