import QuloudCrypto

/// The owner's record of a repair token. It is in the custody log, so that a recovered machine can revoke the token.
package struct GivenToken: Sendable, Equatable {
    package let token: RepairToken
    package let secret: Bytes32
    package var revokedAt: Timestamp?

    package init(_ token: RepairToken, secret: Bytes32) { (self.token, self.secret) = (token, secret) }

    package var encoded: [UInt8] {
        var writer = WireWriter()
        writer.put(long: token.encoded)
        writer.put(secret)
        if let revokedAt { writer.put(revokedAt) }
        return writer.bytes
    }

    package init(encoded: [UInt8]) throws {
        var reader = WireReader(encoded)
        token = try RepairToken(verifying: reader.long(limit: RepairToken.sizeMax))
        secret = try reader.bytes32()
        revokedAt = reader.remaining > 0 ? try reader.timestamp() : nil
        try reader.finish()
    }
}
