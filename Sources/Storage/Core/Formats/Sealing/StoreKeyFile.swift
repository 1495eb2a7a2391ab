import QuloudCrypto

/// The file in an own store that has its holder's secret, sealed under the owner's recovery phrase.
package struct StoreKeyFile: Sendable, Equatable {
    package struct Content: Sendable {
        package let secret: SecretBytes
        /// What the owner calls the store.
        package let name: String

        package init(secret: SecretBytes, name: String) { (self.secret, self.name) = (secret, name) }
    }

    package static let name = "key"
    /// One bad sector must not lock a whole store.
    package static let names = [name, "key.copy"]
    /// A disk from `export` has its secret in the clear, in this file.
    package static let plainName = "node.key"
    private static let heading = "quloud store key 1"

    /// Tells which phrase opens it.
    package let owner: HeadKey
    private let sealed: [UInt8]

    package init(_ content: Content, for keys: OwnerKeys) throws(CryptoError) {
        let plain = content.secret.withUnsafeBytes { Array($0) } + content.name.utf8
        owner = keys.headKey
        sealed = try keys.sealingStores.seal(plain)
    }

    /// Nil if it is damaged, or from a later version.
    package init?(_ bytes: [UInt8]) {
        let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n")
        guard lines.count == 3, lines[0] == Self.heading, let owner = HeadKey(hex: String(lines[1])),
            let sealed = Base64.decode(lines[2])
        else { return nil }
        self.owner = owner
        self.sealed = sealed
    }

    package var bytes: [UInt8] { Array("\(Self.heading)\n\(owner)\n\(Base64.encode(sealed))\n".utf8) }

    /// Nil under any other phrase.
    package func open(with keys: OwnerKeys) -> Content? {
        guard let plain = try? keys.sealingStores.open(sealed), plain.count >= NodeKeys.secretCount else { return nil }
        return Content(
            secret: SecretBytes(copying: Array(plain.prefix(NodeKeys.secretCount))),
            name: String(decoding: plain.dropFirst(NodeKeys.secretCount), as: UTF8.self))
    }

    /// The secret in a `node.key`.
    package static func secret(inPlain bytes: [UInt8]) -> SecretBytes? {
        let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n")
        guard lines.count == 2, lines[0] == "quloud node key 1" else { return nil }
        return Bytes32(hex: String(lines[1])).map { SecretBytes(copying: $0) }
    }
}
