import CSodium

/// CPace over ristretto255 with SHA-512, initiator and responder (draft-irtf-cfrg-cpace, section 7): two sides that know the same short
/// secret come to the same key. Who listens learns nothing of the secret; who takes part can try one guess.
package struct CPace: Sendable {
    /// What one side sends: its share, and data that both must agree on.
    package struct Message: Sendable, Equatable {
        package let share: Bytes32
        package let data: [UInt8]
        package init(share: Bytes32, data: [UInt8] = []) { (self.share, self.data) = (share, data) }
    }

    private static let name = Array("CPaceRistretto255".utf8)
    private static let blockCount = 128

    private let scalar: Scalar
    private let session: [UInt8]
    package let message: Message

    /// - Parameters:
    ///   - secret: what both sides know.
    ///   - channel: what both sides see of the way between them; where they see different things, they get different keys.
    ///   - session: of this one exchange, at least 16 random bytes.
    package init(
        secret: [UInt8], channel: [UInt8], session: [UInt8], data: [UInt8] = [], scalar: Scalar = .random()
    ) throws(CryptoError) {
        self.scalar = scalar
        self.session = session
        let generator = try Self.generator(secret: secret, channel: channel, session: session)
        message = Message(share: try generator.times(scalar).encoded, data: data)
    }

    /// - Throws: `malformedPoint` for a share that is no point, or the identity.
    package func key(asInitiatorWith other: Message) throws(CryptoError) -> SecretBytes {
        try key(other, transcript: [message, other])
    }

    /// The same on the other side.
    package func key(asResponderTo other: Message) throws(CryptoError) -> SecretBytes {
        try key(other, transcript: [other, message])
    }

    /// 64 bytes.
    private func key(_ other: Message, transcript: [Message]) throws(CryptoError) -> SecretBytes {
        let shared = try Point(validating: other.share).times(scalar)
        var text = Self.joined([Self.name + Array("_ISK".utf8), session, shared.encoded.bytes])
        for message in transcript { text += Self.joined([message.share.bytes, message.data]) }
        return Self.hash(SecretBytes(wiping: &text))
    }

    static func generator(secret: [UInt8], channel: [UInt8], session: [UInt8]) throws(CryptoError) -> Point {
        let before = Self.joined([secret]).count + Self.joined([name]).count
        let padding = [UInt8](repeating: 0, count: max(0, blockCount - 1 - before))
        var text = joined([name, secret, padding, channel, session])
        return try Point(hashed: hash(SecretBytes(wiping: &text)))
    }

    /// Each with its length before it, in LEB128.
    private static func joined(_ fields: [[UInt8]]) -> [UInt8] {
        var bytes: [UInt8] = []
        for field in fields {
            var length = field.count
            while length > 127 {
                bytes.append(UInt8(length & 127) | 128)
                length >>= 7
            }
            bytes.append(UInt8(length))
            bytes += field
        }
        return bytes
    }

    private static func hash(_ text: SecretBytes) -> SecretBytes {
        Sodium.require()
        return SecretBytes(count: 64) { out in
            text.withUnsafeBytes { _ = crypto_hash_sha512(out.bytes, $0.bytes, UInt64($0.count)) }
        }
    }
}

extension Point {
    /// The point that 64 evenly spread bytes stand for (RFC 9496, section 4.3.4).
    fileprivate init(hashed bytes: SecretBytes) throws(CryptoError) {
        try self.init(
            validating: Bytes32 { out in
                bytes.withUnsafeBytes { _ = crypto_core_ristretto255_from_hash(out.bytes, $0.bytes) }
            })
    }
}
