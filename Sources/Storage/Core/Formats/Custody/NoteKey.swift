import QuloudCrypto

/// Who signs notes: a name and an Ed25519 key, for one kind of signature.
package struct NoteKey: Hashable, Sendable {
    package enum Kind: UInt8, Sendable {
        /// Of the text itself.
        case ed25519 = 1
        /// Of a checkpoint and a time, by a witness.
        case cosignature = 4
    }

    package let name: String
    package let kind: Kind
    package let publicKey: Bytes32

    package init(name: String, kind: Kind, publicKey: Bytes32) {
        self.name = name
        self.kind = kind
        self.publicKey = publicKey
    }

    /// Tells a signer's keys apart; no proof of anything.
    package var id: UInt32 {
        let digest = SHA256.hash(parts: name, "\n", [kind.rawValue], publicKey)
        return digest.bytes.prefix(4).reduce(0) { $0 << 8 | UInt32($1) }
    }

    /// Neither empty nor with white space or a plus.
    static func isName(_ text: String) -> Bool {
        !text.isEmpty && text.unicodeScalars.allSatisfy { !$0.properties.isWhitespace && $0 != "+" }
    }

    /// As programs that check notes take it: `name+id+key`.
    package var text: String {
        let digits = Hex.encode(withUnsafeBytes(of: id.bigEndian) { Array($0) })
        return "\(name)+\(digits)+\(Base64.encode([kind.rawValue] + publicKey.bytes))"
    }

    package init?(text: String) {
        let parts = text.split(separator: "+", maxSplits: 2, omittingEmptySubsequences: false)
        guard parts.count == 3, Self.isName(String(parts[0])), let key = Base64.decode(parts[2]),
            let kind = key.first.flatMap(Kind.init), let publicKey = Bytes32(key.dropFirst())
        else { return nil }
        self.init(name: String(parts[0]), kind: kind, publicKey: publicKey)
        guard self.text == text else { return nil }
    }
}
