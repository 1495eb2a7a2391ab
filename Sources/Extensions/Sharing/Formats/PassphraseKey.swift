import QuloudCore
import QuloudCrypto

/// A contact card that anybody can derive from a passphrase and a vault's name, on any node.
package struct PassphraseKey: Codable, Sendable, Equatable, CustomStringConvertible {
    /// Trustees see the public key, and can guess offline.
    package static let lengthMin = 20

    private let root: [UInt8]

    /// The words with single spaces between them, in normalisation form C: years later, an heir types them on another
    /// keyboard. nil if it is not UTF-8.
    package static func normalised(_ passphrase: SecretBytes) -> SecretBytes? {
        guard let text = passphrase.withUnsafeBytes({ String(validating: $0, as: UTF8.self) }) else { return nil }
        let words = text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        return SecretBytes(copying: Array(NameFolding.composed(Array(words.utf8)[...])))
    }

    /// Blocks for about a second.
    /// - Parameter passphrase: normalised.
    package init(_ passphrase: SecretBytes, vault: String) throws(CryptoError) {
        let salt = Array(SHA256.hash(parts: "quloud/v1/vault-passphrase", vault).bytes.prefix(Argon2id.saltCount))
        root = try Argon2id.derive(passphrase: passphrase, salt: salt, parameters: .moderate).withUnsafeBytes {
            Array($0)
        }
    }

    func keys() throws(CryptoError) -> ContactKeys { try OwnerKeys(root: SecretBytes(copying: root)).contact }

    package func card(of name: String) throws(CryptoError) -> String { try keys().card(of: name).text }

    package var description: String { "<secret>" }

    static let unknown = Failure(
        .notFound, "no online trustee has a key to that vault for this passphrase",
        hint: "check the passphrase and the vault's name, and that the trustees are online")
}
