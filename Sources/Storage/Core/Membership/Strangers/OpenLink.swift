import QuloudCrypto

/// What the host of an open network publishes: where its broker is, how to know it, and a login that can only ask to join.
package struct OpenLink: Sendable, Equatable, CustomStringConvertible {
    /// `host:port`.
    package let address: String
    /// The beginning of the fingerprint of the broker's certificate authority.
    package let authority: [UInt8]
    package let password: String

    package static let scheme = "quloud://"
    private static let authorityCount = 20
    private static let passwordCount = 12

    /// - Parameters:
    ///   - secret: of the network's keys, so a recovered host has the same link.
    ///   - number: how often the link has been replaced.
    package init(address: String, authority: Bytes32, secret: SecretBytes, number: Int) {
        self.address = address
        self.authority = Array(authority.bytes.prefix(Self.authorityCount))
        password = Self.password(secret: secret, number: number)
    }

    /// Allows for the brackets, quotes and full stop that surround a link in a message.
    package init?(_ text: String) {
        var rest = text.drop { "<\"' ".contains($0) }
        while let last = rest.last, last.isWhitespace || ">\"'./".contains(last) { rest.removeLast() }
        guard rest.lowercased().hasPrefix(Self.scheme) else { return nil }
        let parts = rest.dropFirst(Self.scheme.count).split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 2, !parts[0].isEmpty, let key = Bytes32(hex: parts[1].lowercased()) else { return nil }
        address = String(parts[0])
        authority = Array(key.bytes.prefix(Self.authorityCount))
        password = Hex.encode(Array(key.bytes.suffix(Self.passwordCount)))
    }

    package static func isMeant(by text: String) -> Bool { text.lowercased().firstRange(of: scheme) != nil }

    package static func password(secret: SecretBytes, number: Int) -> String {
        var context = WireWriter()
        context.put(number, as: UInt32.self)
        let derived = KDF.derive(from: secret, purpose: "open-link", context: context.bytes)
        return derived.withUnsafeBytes { Hex.encode(Array($0.prefix(passwordCount))) }
    }

    package var description: String { "\(Self.scheme)\(address)/\(Hex.encode(authority))\(password)" }

    package func isOf(authority fingerprint: Bytes32) -> Bool { fingerprint.bytes.starts(with: authority) }

    /// The secret by which this network's host knows an owner again after a recovery.
    package func seat(of keys: OwnerKeys) -> Bytes32 { seat(from: keys.fabric) }

    /// Until its owner has checked in.
    package func seat(of keys: NodeKeys) -> Bytes32 { seat(from: keys.login) }

    private func seat(from secret: SecretBytes) -> Bytes32 {
        KDF.derive(from: secret, purpose: "open-seat", context: authority).withUnsafeBytes { SHA256.hash($0) }
    }
}
