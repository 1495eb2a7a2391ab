/// One of several lists of 30 words, some of which together give a secret of 32 bytes. Fewer tell nothing of it.
///
/// 330 bits: how many parts are needed (4) and the number of this one (4), a random name for all parts that were made together (16), a share
/// (`SecretSharing`) of the secret and the first 4 bytes of its SHA-256 (288), and the first 18 bits of the SHA-256 of all that.
package struct KeyPart: Sendable {
    package static let wordCount = 30
    /// How many there can be.
    package static let totalMax = 15
    private static let (headCount, shareCount, checkCount, size) = (3, 36, 4, 42)

    package let needed: Int
    /// From 1 on.
    package let number: Int
    private let group: [UInt8]
    private let share: SecretBytes

    /// - Parameters:
    ///   - secret: 32 bytes.
    ///   - needed: 2 or more.
    ///   - total: not less, and at most `totalMax`.
    /// - Throws: `malformedKey` for anything else.
    package static func split(_ secret: SecretBytes, needed: Int, total: Int) throws(CryptoError) -> [KeyPart] {
        guard secret.count == shareCount - checkCount, 2...totalMax ~= needed, needed...totalMax ~= total else {
            throw .malformedKey
        }
        let group = RandomSource.bytes(2)
        let checked = SecretBytes(count: shareCount) { out in
            secret.withUnsafeBytes { raw in
                out.copyMemory(from: raw)
                for (index, byte) in check(raw).enumerated() { out[raw.count + index] = byte }
            }
        }
        return SecretSharing.split(checked, needed: needed, total: total).enumerated().map { index, share in
            KeyPart(needed: needed, number: index + 1, group: group, share: share)
        }
    }

    /// - Parameter parts: in any order; more than are needed do no harm.
    package static func join(_ parts: [KeyPart]) throws(KeyPartError) -> SecretBytes {
        guard let first = parts.first else { throw .tooFew(missing: 2) }
        for (index, part) in parts.enumerated() {
            guard part.group == first.group, part.needed == first.needed else { throw .foreign(number: part.number) }
            guard !parts[..<index].contains(where: { $0.number == part.number }) else {
                throw .repeated(number: part.number)
            }
        }
        guard parts.count >= first.needed else { throw .tooFew(missing: first.needed - parts.count) }
        let checked = SecretSharing.join(parts.prefix(first.needed).map { (UInt8($0.number), $0.share) })
        return try checked.withUnsafeBytes { (raw) throws(KeyPartError) in
            let secret = UnsafeRawBufferPointer(rebasing: raw.dropLast(checkCount))
            guard raw.suffix(checkCount).elementsEqual(check(secret)) else { throw .wrongSecret }
            return SecretBytes(copying: secret)
        }
    }

    private static func check(_ secret: UnsafeRawBufferPointer) -> [UInt8] {
        Array(SHA256.hash(secret).bytes.prefix(checkCount))
    }

    // MARK: Words

    package var words: [String] {
        let bits = SecretBytes(count: Self.size) { out in
            out[0] = UInt8(needed << 4 | number)
            (out[1], out[2]) = (group[0], group[1])
            share.withUnsafeBytes { for index in 0..<Self.shareCount { out[Self.headCount + index] = $0[index] } }
            Self.seal(out)
        }
        return bits.withUnsafeBytes { WordBits.words($0, count: Self.wordCount) }
    }

    /// Letter case does not matter.
    package init(words: [String]) throws(KeyPartError) {
        guard words.count == Self.wordCount else { throw .wrongCount(words.count) }
        if let (position, nearest) = RecoveryWords.unknown(in: words) {
            throw .unknownWord(position: position, nearest: nearest)
        }
        let bits = SecretBytes(count: Self.size) { WordBits.set($0, to: words) }
        let right = SecretBytes(count: Self.size) { out in
            bits.withUnsafeBytes { out.copyMemory(from: $0) }
            Self.seal(out)
        }
        guard bits.constantTimeEquals(right) else { throw .wrongChecksum }
        let head = bits.withUnsafeBytes { Array($0.prefix(Self.headCount)) }
        (needed, number, group) = (Int(head[0] >> 4), Int(head[0] & 15), Array(head[1...]))
        guard needed >= 2, number >= 1 else { throw .wrongChecksum }
        share = SecretBytes(count: Self.shareCount) { out in
            bits.withUnsafeBytes {
                out.copyMemory(from: UnsafeRawBufferPointer(rebasing: $0[Self.headCount..<Self.headCount + out.count]))
            }
        }
    }

    private init(needed: Int, number: Int, group: [UInt8], share: SecretBytes) {
        (self.needed, self.number, self.group, self.share) = (needed, number, group, share)
    }

    /// Puts the checksum behind the rest: 18 bits, and six that stay zero.
    private static func seal(_ bits: UnsafeMutableRawBufferPointer) {
        let content = headCount + shareCount
        let hash = SHA256.hash(UnsafeRawBufferPointer(rebasing: bits.prefix(content))).bytes
        (bits[content], bits[content + 1], bits[content + 2]) = (hash[0], hash[1], hash[2] & 0xc0)
    }
}

/// Why words are no part of a key, or parts do not give one. Never carries what was typed.
package enum KeyPartError: Error, Equatable, Sendable {
    case wrongCount(Int)
    /// The word at this position, counted from 1, is not in the list; `nearest` are at most three that are.
    case unknownWord(position: Int, nearest: [String])
    /// Every word is in the list, but they do not belong together in this order.
    case wrongChecksum
    /// It was made with other parts than the first.
    case foreign(number: Int)
    case repeated(number: Int)
    case tooFew(missing: Int)
    /// The parts fit together, and yet what they give is not what was split.
    case wrongSecret
}

extension KeyPartError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .wrongCount(let count): "a recovery share has \(KeyPart.wordCount) words, not \(count)"
        case .unknownWord(let position, let nearest) where nearest.isEmpty: "word \(position) is not in the word list"
        case .unknownWord(let position, let nearest):
            "word \(position) is not in the word list; did you mean \(nearest.joined(separator: ", "))?"
        case .wrongChecksum:
            "the checksum does not match; a word is probably wrong or out of order"
        case .foreign(let number): "recovery share \(number) does not belong with the first one"
        case .repeated(let number): "recovery share \(number) was entered twice"
        case .tooFew(let missing): "\(missing) more recovery \(missing == 1 ? "share is" : "shares are") needed"
        case .wrongSecret: "these recovery shares do not yield the original recovery phrase"
        }
    }
}
