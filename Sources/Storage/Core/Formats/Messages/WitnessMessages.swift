import QuloudCrypto

/// `witness_request`: an owner shows a witness its log's newest checkpoint, and that it extends the one of which it believes that the witness
/// saw it last. The owner's head key signs the checkpoint, and the question: else others could repeat old checkpoints in its name.
package struct WitnessRequest: Sendable, Equatable {
    package static let domain = "quloud/v1/witness_request"

    package let context: RequestContext
    package let owner: HeadKey
    /// The checkpoint as its owner signed it: a `SignedNote`.
    package let note: [UInt8]
    /// The size that `proof` begins at.
    package let from: UInt64
    package let proof: [Bytes32]

    package init(context: RequestContext, owner: HeadKey, note: [UInt8], from: UInt64, proof: [Bytes32]) {
        self.context = context
        self.owner = owner
        self.note = note
        self.from = from
        self.proof = proof
    }

    /// - Parameter keys: those of `owner`.
    package func signed(by keys: Ed25519.KeyPair) -> [UInt8] { Self.signed(unsigned, by: keys) }

    /// - Parameter message: all but the signature.
    package static func signed(_ message: [UInt8], by keys: Ed25519.KeyPair) -> [UInt8] {
        message.isEmpty ? [] : message + keys.sign(transcript(message[...]))
    }

    private static func transcript(_ message: ArraySlice<UInt8>) -> [UInt8] {
        var writer = WireWriter(capacity: 64 + message.count)
        writer.put(short: domain.utf8)
        writer.put(raw: message)
        return writer.bytes
    }

    package var unsigned: [UInt8] {
        var writer = WireWriter(.witnessRequest, capacity: 512 + proof.count * 32 + note.count)
        context.write(to: &writer)
        writer.put(owner)
        writer.put(long: note, atMost: Limits.checkpointSizeMax)
        writer.put(from)
        writer.put(proof.count, as: UInt8.self, atMost: MerkleProof.countMax)
        for hash in proof { writer.put(hash) }
        return writer.bytes
    }

    package static func verified(_ bytes: [UInt8]) throws(MessageError) -> WitnessRequest {
        do {
            var reader = try WireReader(bytes, expecting: .witnessRequest)
            let (context, owner) = (try RequestContext(from: &reader), try reader.id(HeadKey.self))
            let (note, from) = (try reader.long(limit: Limits.checkpointSizeMax), try reader.integer(UInt64.self))
            let count = Int(try reader.integer(UInt8.self))
            guard count <= MerkleProof.countMax else { throw MessageError.oversized }
            var proof: [Bytes32] = []
            for _ in 0..<count { proof.append(try reader.bytes32()) }
            let end = reader.position
            let signature = try reader.raw(64)
            try reader.finish()
            guard
                Ed25519.verify(signature: signature, message: transcript(bytes[..<end]), publicKey: owner.value)
            else { throw MessageError.badSignature }
            return WitnessRequest(context: context, owner: owner, note: note, from: from, proof: proof)
        } catch { throw MessageError(error) }
    }
}

/// `witness_response`: what a witness saw last of the owner's log, cosigned now. It may be another checkpoint than the one that it was
/// shown: then the owner proves from there, or something is wrong.
package struct WitnessResponse: Sendable, Equatable {
    package static let domain = "quloud/v1/witness_response"

    package let node: NodeID
    /// The node's clock as it answered.
    package let time: Timestamp
    /// The key that it cosigns with; `nil` for a node that is no witness, or takes no more logs.
    package let key: Bytes32?
    /// The note with its owner's signature and the witness's; empty for none.
    package let latest: [UInt8]
    /// The last checkpoint of this owner that did not extend what the witness had seen; empty for none.
    package let refused: [UInt8]

    package init(node: NodeID, time: Timestamp, key: Bytes32?, latest: [UInt8] = [], refused: [UInt8] = []) {
        self.node = node
        self.time = time
        self.key = key
        self.latest = latest
        self.refused = refused
    }

    package func signed(by identity: Ed25519.KeyPair, request: Bytes32) -> [UInt8] {
        var writer = WireWriter(.witnessResponse, capacity: 256 + latest.count + refused.count)
        writer.put(node)
        writer.put(time)
        writer.put(key ?? Bytes32())
        writer.put(long: latest)
        writer.put(long: refused)
        return SignedAnswer.signed(writer.bytes, domain: Self.domain, request: request, by: identity)
    }

    package static func verified(
        _ bytes: [UInt8], from node: NodeID, request: Bytes32
    ) throws(MessageError) -> WitnessResponse {
        do {
            var reader = try WireReader(bytes, expecting: .witnessResponse)
            guard try reader.id(NodeID.self) == node else { throw MessageError.misdirected }
            let (time, key) = (try reader.timestamp(), try reader.bytes32())
            let latest = try reader.long(limit: Limits.checkpointSizeMax)
            let refused = try reader.long(limit: Limits.checkpointSizeMax)
            try SignedAnswer.finish(&reader, of: bytes, domain: domain, request: request, by: node)
            return WitnessResponse(
                node: node, time: time, key: key.isZero ? nil : key, latest: latest, refused: refused)
        } catch { throw MessageError(error) }
    }
}
