/// Bits as words of the BIP-39 list, eleven for each word, the highest first.
enum WordBits {
    /// - Parameter count: of the words; the bytes have at least 11 bits for each.
    static func words(_ bytes: UnsafeRawBufferPointer, count: Int) -> [String] {
        (0..<count).map { (word: Int) -> String in
            var index = 0
            for bit in word * 11..<(word + 1) * 11 {
                let shifted: UInt8 = bytes[bit / 8] >> UInt8(7 - bit % 8)
                index = index << 1 | Int(shifted & 1)
            }
            return WordList.words[index]
        }
    }

    /// Sets the bits of words that are all in the list, in bytes that are zero.
    static func set(_ bytes: UnsafeMutableRawBufferPointer, to words: [String]) {
        let indices = words.compactMap { WordList.index(of: $0.lowercased()) }
        for bit in 0..<min(11 * indices.count, 8 * bytes.count) where indices[bit / 11] >> (10 - bit % 11) & 1 == 1 {
            bytes[bit / 8] |= 1 << UInt8(7 - bit % 8)
        }
    }
}
