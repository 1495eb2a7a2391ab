import QuloudCrypto

/// The proof that a repair token covers one chunk, made with the chunk's ownership key.
package struct RepairPermit: Sendable, Equatable {
    package static let domain = "quloud/v1/repair_permit"

    package let chunk: ChunkID
    package let size: Int
    /// The replication factor. Zero for what may be audited and renewed, but not fetched or stored.
    package let copies: Int
    private let retrievalKey: Bytes32
    private let ownershipKey: Bytes32
    private var proof: [UInt8] = []

    package init(
        _ chunk: ChunkID, size: Int, copies: Int, retrievalKey: Point, ownership: ClaimKeys, token: RepairTokenID,
        entropy: any Entropy
    ) throws(CryptoError) {
        (self.chunk, self.size, self.copies) = (chunk, size, copies)
        (self.retrievalKey, ownershipKey) = (retrievalKey.encoded, ownership.publicPoint.encoded)
        proof = try ownership.prove(domain: Self.domain, transcript: token.value.bytes + fields, entropy: entropy)
    }

    /// The chunk's `R` and `O`; nil unless the permit was made for this token.
    package func keys(under token: RepairTokenID) -> (retrieval: Point, ownership: Point)? {
        guard let retrieval = try? Point(validating: retrievalKey),
            let ownership = try? Point(validating: ownershipKey), let proof = Schnorr.Proof(encoded: proof),
            Schnorr.verify(proof, publicPoint: ownership, domain: Self.domain, transcript: token.value.bytes + fields)
        else { return nil }
        return (retrieval, ownership)
    }

    private var fields: [UInt8] {
        var writer = WireWriter(capacity: 101)
        writer.put(chunk)
        writer.put(size, as: UInt32.self)
        writer.put(copies, as: UInt8.self)
        writer.put(retrievalKey)
        writer.put(ownershipKey)
        return writer.bytes
    }

    package var encoded: [UInt8] { fields + proof }

    init(from reader: inout WireReader) throws {
        chunk = try reader.id()
        size = Int(try reader.integer(UInt32.self))
        copies = Int(try reader.integer(UInt8.self))
        retrievalKey = try reader.bytes32()
        ownershipKey = try reader.bytes32()
        proof = try reader.raw(Schnorr.Proof.encodedCount)
        guard (1...Limits.sealedChunkSizeMax).contains(size) else { throw MessageError.malformed }
    }
}

/// A catalog head, followed by its signer's consent that a delegate gives it to holders that have none.
package enum HeadPermit {
    package static let domain = "quloud/v1/repair_head"
    package static let sizeMax = Limits.headSizeMax + Ed25519.signatureCount

    package static func signed(_ head: [UInt8], for token: RepairTokenID, by keys: Ed25519.KeyPair) -> [UInt8] {
        head + keys.sign(transcript(head, token))
    }

    package static func verified(_ permit: [UInt8], for token: RepairTokenID) -> (key: HeadKey, head: [UInt8])? {
        let (bytes, signature) = (Array(permit.dropLast(Ed25519.signatureCount)), permit.suffix(Ed25519.signatureCount))
        guard let head = try? CatalogHead.verified(bytes),
            Ed25519.verify(signature: Array(signature), message: transcript(bytes, token), publicKey: head.key.value)
        else { return nil }
        return (head.key, bytes)
    }

    private static func transcript(_ head: [UInt8], _ token: RepairTokenID) -> [UInt8] {
        var writer = WireWriter()
        writer.put(short: domain.utf8)
        writer.put(token)
        writer.put(SHA256.hash(head))
        return writer.bytes
    }
}
