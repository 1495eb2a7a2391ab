import QuloudCore
import QuloudCrypto
import QuloudSharing

extension ForeignParser {
    /// What people send each other to share something.
    static let shares = [contactCard, sealedCode, shareWords]

    private static func keys() throws -> ContactKeys {
        try OwnerKeys(root: SecretBytes(copying: [UInt8](0..<32))).contact
    }

    private static let contactCard = ForeignParser("contact-card") {
        ["", "ada"].map { name in (try? keys().card(of: name).text).map { Array($0.utf8) } ?? [] }
    } parse: { bytes in
        let card = try ContactCard(text: String(decoding: bytes, as: UTF8.self))
        return .promise(card.words.count == 6, "no words to compare")
    }

    private static let sealedCode = ForeignParser("sealed-code") {
        guard let code = ShareCode(SecretBytes(copying: [UInt8](0..<16))) else { return [] }
        return [Array(try SealedCode.seal(code, to: keys().card(of: "ada").card).utf8)]
    } parse: { bytes in
        let code = try SealedCode.open(String(decoding: bytes, as: UTF8.self), with: keys())
        return .promise(code.words.count == RecoveryWords.shortCount, "a code of another length")
    }

    private static let shareWords = ForeignParser("share-words") {
        [Array(try RecoveryWords.encode(SecretBytes(copying: [UInt8](0..<16))).joined(separator: " ").utf8)]
    } parse: { bytes in
        let words = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isWhitespace).map(String.init)
        let code = try ShareCode(words: words)
        return .promise(code.words == words.map { $0.lowercased() }, "other words for the same code")
    }
}
