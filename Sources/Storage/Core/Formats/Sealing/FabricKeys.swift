import QuloudCrypto

/// The keys of whoever runs a fabric's broker for others, derived from one 32-byte secret.
package struct FabricKeys: Sendable {
    package static let secretCount = 32
    /// The name in the broker's certificate, whatever its address: its authority signs for nobody else.
    package static let brokerName = "broker.quloud"
    private static let authorityName = "Quloud fabric"
    /// 2026-01-01 to 2126-01-01, so that the authority is the same whenever it is made.
    static let authoritySpan = Certificates.Span(begin: 1_767_225_600, end: 4_922_899_200)
    /// No certificate of a network is valid earlier, so a clock that is behind this is wrong.
    package static let earliest = Timestamp(seconds: authoritySpan.begin)

    private let authority: SecretBytes
    private let broker: SecretBytes
    /// The keys of a cluster's servers derive from it.
    let hosting: SecretBytes
    /// Signs lists of members.
    package let signing: Ed25519.KeyPair

    package init(secret: SecretBytes) throws(CryptoError) {
        guard secret.count == Self.secretCount else { throw .malformedKey }
        authority = KDF.derive(from: secret, purpose: "authority")
        broker = KDF.derive(from: secret, purpose: "broker")
        hosting = KDF.derive(from: secret, purpose: "hosting")
        signing = try Ed25519.KeyPair(seed: KDF.derive(from: secret, purpose: "fabric-signing"))
    }

    /// What members check the broker by, in PEM.
    package func authorityCertificate() throws(CryptoError) -> [UInt8] {
        try Certificates.authority(named: Self.authorityName, seed: authority, Self.authoritySpan)
    }

    /// The broker's own, in PEM.
    /// - Parameter seed: of a co-host's key.
    package func brokerCertificate(from begin: Timestamp, for span: Duration, seed: SecretBytes? = nil)
        throws(CryptoError) -> [UInt8]
    {
        let start = begin.milliseconds / 1000
        return try Certificates.server(
            named: Self.brokerName, seed: seed ?? broker, issuer: (Self.authorityName, authority),
            .init(begin: start, end: start + span.components.seconds))
    }

    package func brokerKey() throws(CryptoError) -> [UInt8] { try Certificates.key(seed: broker) }
}
