import QuloudCrypto

/// A signed order to hold one chunk: `store_request`. It names the queue that it waits in, so that it is worth nothing in
/// another.
package struct StoreRequest: Sendable, Equatable {
    package static let domain = "quloud/v1/store_request"

    package let chunk: ChunkID
    /// The node that is asked; `nil` in the lane of the slot, for whoever comes first.
    package let node: NodeID?
    /// Bytes of the sealed chunk.
    package let size: Int
    package let slot: Int
    package let lease: Duration
    /// For so long the holder lets go of the chunk for nobody, whoever asks.
    package let guardFor: Duration
    /// `R`: whoever proves to know its logarithm may fetch.
    package let retrievalKey: Point
    /// `O`: whoever proves to know its logarithm may challenge, renew and delete. Signs this request.
    package let ownershipKey: Point
    package let mailbox: MailboxID
    /// Nobody takes two chunks of one group out of lanes; all zero for none.
    package let group: [UInt8]
    package let excluded: [NodeID]
    package let issued: Timestamp
    package let expires: Timestamp

    package init(
        chunk: ChunkID, node: NodeID?, size: Int, slot: Int, lease: Duration,
        guardFor: Duration, retrievalKey: Point, ownershipKey: Point, mailbox: MailboxID, group: [UInt8] = noGroup,
        excluded: [NodeID], issued: Timestamp,
        expires: Timestamp
    ) {
        self.chunk = chunk
        self.node = node
        self.size = size
        self.slot = slot
        self.lease = lease
        self.guardFor = guardFor
        self.retrievalKey = retrievalKey
        self.ownershipKey = ownershipKey
        self.mailbox = mailbox
        self.group = group
        self.excluded = excluded
        self.issued = issued
        self.expires = expires
    }

    /// The queue that it waits in.
    package var address: TicketAddress { node.map { .node($0) } ?? .lane(slot) }
    package var addressee: Addressee {
        Addressee(retrievalKey: retrievalKey, ownershipKey: ownershipKey, mailbox: mailbox)
    }

    package static let groupCount = 16
    package static let noGroup = [UInt8](repeating: 0, count: groupCount)

    private func unsigned() -> WireWriter {
        var writer = WireWriter(.storeRequest, capacity: 352 + excluded.count * 32)
        writer.put(chunk)
        writer.put(node?.value ?? Bytes32())
        writer.put(size, as: UInt32.self, atMost: Limits.sealedChunkSizeMax)
        writer.put(UInt8(clamping: slot))
        writer.put(UInt32(clamping: lease.components.seconds))
        writer.put(UInt32(clamping: guardFor.components.seconds))
        writer.put(retrievalKey.encoded)
        writer.put(ownershipKey.encoded)
        writer.put(mailbox)
        writer.put(raw: group)
        writer.put(excluded.count, as: UInt8.self, atMost: Limits.excludedMax)
        for node in excluded { writer.put(node) }
        writer.put(issued)
        writer.put(expires)
        return writer
    }

    /// The message, signed with the chunk's ownership scalar.
    package func signed(with ownership: ClaimKeys, entropy: any Entropy) throws(CryptoError) -> [UInt8] {
        var writer = unsigned()
        writer.put(raw: try ownership.prove(domain: Self.domain, transcript: writer.bytes, entropy: entropy))
        return writer.bytes
    }

    /// Parses and checks the signature; times and room are the holder's to judge.
    package static func verified(_ bytes: [UInt8]) throws(MessageError) -> StoreRequest {
        let (request, proof) = try parse(bytes)
        guard
            Schnorr.verify(
                proof, publicPoint: request.ownershipKey, domain: domain,
                transcript: Array(bytes.dropLast(Schnorr.Proof.encodedCount)))
        else { throw .badSignature }
        return request
    }

    /// For whoever made the request, and need not check it.
    package static func unverified(_ bytes: [UInt8]) throws(MessageError) -> StoreRequest { try parse(bytes).0 }

    private static func parse(_ bytes: [UInt8]) throws(MessageError) -> (StoreRequest, Schnorr.Proof) {
        do {
            var reader = try WireReader(bytes, expecting: .storeRequest)
            let chunk = try reader.id(ChunkID.self)
            let node = try reader.id(NodeID.self)
            let size = Int(try reader.integer(UInt32.self))
            let slot = Int(try reader.integer(UInt8.self))
            let lease = Duration.seconds(Int64(try reader.integer(UInt32.self)))
            let guardFor = Duration.seconds(Int64(try reader.integer(UInt32.self)))
            let retrievalKey = try Point(validating: reader.bytes32())
            let ownershipKey = try Point(validating: reader.bytes32())
            let mailbox = try reader.id(MailboxID.self)
            let group = try reader.raw(groupCount)
            let excludedCount = Int(try reader.integer(UInt8.self))
            guard (1...Limits.sealedChunkSizeMax).contains(size), slot < Limits.lanes,
                excludedCount <= Limits.excludedMax
            else { throw MessageError.malformed }
            var excluded: [NodeID] = []
            for _ in 0..<excludedCount { excluded.append(try reader.id()) }
            let request = StoreRequest(
                chunk: chunk, node: node.value.isZero ? nil : node, size: size, slot: slot, lease: lease,
                guardFor: guardFor, retrievalKey: retrievalKey, ownershipKey: ownershipKey, mailbox: mailbox,
                group: group,
                excluded: excluded, issued: try reader.timestamp(), expires: try reader.timestamp())
            let proof = try reader.proof()
            try reader.finish()
            return (request, proof)
        } catch { throw MessageError(error) }
    }
}
