/// A secret as English words with a checksum (BIP-39): 32 bytes and the first 8 bits of their SHA-256 are 24 words of 11 bits, 16 bytes and
/// the first 4 bits are 12. The words are ordinary strings, so keep them no longer than needed.
package enum RecoveryWords {
    /// How many words an owner's secret has.
    package static let count = 24
    /// The same for 16 bytes.
    package static let shortCount = 12

    /// The words of a secret of 32 bytes, or of 16.
    /// - Throws: `malformedKey` for any other length.
    package static func encode(_ secret: SecretBytes) throws(CryptoError) -> [String] {
        guard [16, 32].contains(secret.count) else { throw .malformedKey }
        let checked = SecretBytes(count: secret.count + 1) { out in
            secret.withUnsafeBytes { raw in
                out.copyMemory(from: raw)
                out[raw.count] = checksum(raw)
            }
        }
        return checked.withUnsafeBytes { WordBits.words($0, count: secret.count * 3 / 4) }
    }

    /// In the highest bits, one for each four bytes.
    private static func checksum(_ secret: UnsafeRawBufferPointer) -> UInt8 {
        SHA256.hash(secret).bytes[0] & ~(UInt8.max >> (secret.count / 4))
    }

    /// The first bits of a hash as words, for people to compare.
    package static func naming(_ hash: UnsafeRawBufferPointer, count: Int) -> [String] {
        WordBits.words(hash, count: min(count, hash.count * 8 / 11))
    }

    /// So many words of the list, drawn at random: 11 bits each.
    package static func random(_ count: Int) -> [String] {
        let bytes = RandomSource.bytes(2 * count)
        return (0..<count).map { WordList.words[(Int(bytes[2 * $0]) << 8 | Int(bytes[2 * $0 + 1])) & 2047] }
    }

    /// The word of the list that begins with `stem`. Four letters identify a word, and metal backups have only those.
    package static func completing(_ stem: String) -> String? {
        stem.count >= 4 ? WordList.words.first { $0.hasPrefix(stem) } : nil
    }

    /// The first of any number of words that is not in the list: its position, counted from 1, and at most three that are close.
    package static func unknown(in words: [String]) -> (position: Int, nearest: [String])? {
        for (offset, word) in words.enumerated() where WordList.index(of: word.lowercased()) == nil {
            return (offset + 1, WordList.nearest(to: word.lowercased()))
        }
        return nil
    }

    /// The secret of 24 words, or of as many as `count` says, 12. Letter case does not matter.
    package static func decode(
        _ words: [String], count: Int = RecoveryWords.count
    ) throws(RecoveryWordsError) -> SecretBytes {
        guard words.count == count else { throw .wrongCount(words.count, expected: count) }
        if let (position, nearest) = unknown(in: words) { throw .unknownWord(position: position, nearest: nearest) }
        let size = count * 4 / 3
        let checked = SecretBytes(count: size + 1) { WordBits.set($0, to: words) }
        let matches = checked.withUnsafeBytes { raw in
            checksum(UnsafeRawBufferPointer(rebasing: raw.prefix(size))) == raw[size]
        }
        guard matches else { throw .wrongChecksum }
        return SecretBytes(count: size) { out in
            checked.withUnsafeBytes { out.copyMemory(from: UnsafeRawBufferPointer(rebasing: $0.prefix(size))) }
        }
    }
}
