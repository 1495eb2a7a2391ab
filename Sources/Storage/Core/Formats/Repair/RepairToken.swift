import QuloudCrypto

/// An owner's signed permission for one member to audit, renew and copy its chunks. It contains no secret.
package struct RepairToken: Sendable, Equatable {
    package struct Terms: Sendable, Equatable {
        package var delegate: NodeID
        package var issued: Timestamp
        package var expires: Timestamp
        package var lease: Duration
        package var guardFor: Duration
        /// How long a holder may be unresponsive before its copies are replaced.
        package var grace: Duration
        package var auditPeriod: Duration
        /// The owner's failure-domain label.
        package var site: String

        package init(
            delegate: NodeID, issued: Timestamp, expires: Timestamp, lease: Duration, guardFor: Duration,
            grace: Duration, auditPeriod: Duration, site: String
        ) {
            (self.delegate, self.issued, self.expires, self.lease) = (delegate, issued, expires, lease)
            (self.guardFor, self.grace, self.auditPeriod, self.site) = (guardFor, grace, auditPeriod, site)
        }
    }

    package static let domain = "quloud/v1/repair_token"
    package static let sizeMax = 512

    /// The signer. New copies count against its quota.
    package let owner: NodeID
    package let terms: Terms
    package let encoded: [UInt8]
    /// The hash of the signed fields.
    package let id: RepairTokenID
    private let revocationHash: Bytes32

    /// - Parameter secret: revokes the token. It is not a key, so it survives a new machine and a new root secret.
    package init(_ terms: Terms, revokedBy secret: Bytes32, signedBy owner: Ed25519.KeyPair) throws(MessageError) {
        var writer = WireWriter(.repairToken)
        writer.put(owner.publicKey)
        writer.put(terms.delegate)
        writer.put(terms.issued)
        writer.put(terms.expires)
        for span in [terms.lease, terms.guardFor, terms.grace, terms.auditPeriod] {
            writer.put(UInt32(clamping: span.components.seconds))
        }
        writer.put(short: terms.site.asLabel.utf8)
        writer.put(SHA256.hash(secret.bytes))
        try self.init(verifying: writer.bytes + owner.sign(Self.transcript(SHA256.hash(writer.bytes))))
    }

    /// Parses a token and checks its signature, but not its times.
    package init(verifying bytes: [UInt8]) throws(MessageError) {
        do { self = try RepairToken(parsing: bytes) } catch { throw MessageError(error) }
        let signature = Array(bytes.suffix(Ed25519.signatureCount))
        guard Ed25519.verify(signature: signature, message: Self.transcript(id.value), publicKey: owner.value) else {
            throw .badSignature
        }
    }

    private init(parsing bytes: [UInt8]) throws {
        var reader = try WireReader(bytes, expecting: .repairToken)
        owner = try reader.id()
        terms = try Terms(
            delegate: reader.id(), issued: reader.timestamp(), expires: reader.timestamp(),
            lease: .seconds(reader.integer(UInt32.self)), guardFor: .seconds(reader.integer(UInt32.self)),
            grace: .seconds(reader.integer(UInt32.self)), auditPeriod: .seconds(reader.integer(UInt32.self)),
            site: reader.text())
        revocationHash = try reader.bytes32()
        id = RepairTokenID(SHA256.hash(Array(bytes[..<reader.position])))
        _ = try reader.raw(Ed25519.signatureCount)
        try reader.finish()
        encoded = bytes
        guard terms.issued.milliseconds >= 0, terms.issued < terms.expires,
            terms.expires.since(terms.issued) <= Limits.repairTokenLifeMax
        else { throw MessageError.malformed }
    }

    package func isRevoked(by secret: Bytes32) -> Bool { SHA256.hash(secret.bytes) == revocationHash }
    package func isExpired(at moment: Timestamp) -> Bool { moment >= terms.expires }

    private static func transcript(_ id: Bytes32) -> [UInt8] {
        var writer = WireWriter()
        writer.put(short: domain.utf8)
        writer.put(id)
        return writer.bytes
    }
}

package struct RepairTokenID: Identifier {
    package let value: Bytes32
    package init(_ value: Bytes32) { self.value = value }
}
