import QuloudCrypto

/// What a holder must know of a chunk that it keeps, besides the bytes.
package struct HoldingTerms: Sendable, Equatable {
    package let retrievalKey: Point
    package let ownershipKey: Point
    /// Of the run that asked last; in a blob, of the run that it was stored for.
    package private(set) var mailbox: MailboxID
    package let size: Int
    package let slot: Int
    /// As promised in the receipt; renewals are in the index.
    package let leaseUntil: Timestamp
    package let group: [UInt8]
    package let storedAt: Timestamp
    /// As asked for when it was stored; when it ends is in the index.
    package let guardFor: Duration
    /// Who asked for it.
    package let member: NodeID

    package init(
        request: StoreRequest, from member: NodeID = NodeID(Bytes32()), leaseUntil: Timestamp, storedAt: Timestamp
    ) {
        self.member = member
        retrievalKey = request.retrievalKey
        ownershipKey = request.ownershipKey
        mailbox = request.mailbox
        size = request.size
        slot = request.slot
        self.leaseUntil = leaseUntil
        group = request.group
        self.storedAt = storedAt
        guardFor = request.guardFor
    }

    /// From the two parts that `RowTerms` seals. The rest is only needed to make a row, and comes from the row.
    init(own: [UInt8], shared: [UInt8], of row: Holding) throws {
        var reader = WireReader(own + shared)
        retrievalKey = try Point(validating: reader.bytes32())
        ownershipKey = try Point(validating: reader.bytes32())
        mailbox = try reader.id()
        slot = Int(try reader.integer(UInt8.self))
        guardFor = .seconds(Int64(try reader.integer(UInt32.self)))
        member = try reader.id()
        try reader.finish()
        (size, leaseUntil, storedAt, group) = (row.size, row.leaseUntil, row.storedAt, StoreRequest.noGroup)
    }

    /// The same, vouched for in another run.
    package func answering(_ mailbox: MailboxID) -> HoldingTerms {
        var terms = self
        terms.mailbox = mailbox
        return terms
    }

    package var encoded: [UInt8] {
        var writer = WireWriter(capacity: 192)
        writer.put(retrievalKey.encoded)
        writer.put(ownershipKey.encoded)
        writer.put(mailbox)
        writer.put(size, as: UInt32.self)
        writer.put(UInt8(clamping: slot))
        writer.put(leaseUntil)
        writer.put(raw: group)
        writer.put(storedAt)
        writer.put(UInt32(clamping: guardFor.components.seconds))
        writer.put(member)
        return writer.bytes
    }

    package init(encoded: [UInt8]) throws {
        var reader = WireReader(encoded)
        retrievalKey = try Point(validating: reader.bytes32())
        ownershipKey = try Point(validating: reader.bytes32())
        mailbox = try reader.id()
        size = Int(try reader.integer(UInt32.self))
        slot = Int(try reader.integer(UInt8.self))
        leaseUntil = try reader.timestamp()
        group = try reader.raw(StoreRequest.groupCount)
        storedAt = try reader.timestamp()
        guardFor = .seconds(Int64(try reader.integer(UInt32.self)))
        member = try reader.id()
        try reader.finish()
    }

    private static let context = Array("quloud/v1/terms".utf8)

    /// The size of `sealed`.
    static let sealedCount = AEAD.nonceCount + 169 + AEAD.tagCount

    /// For a blob's header.
    package func sealed(by keys: NodeKeys, key: HoldingKey) throws(CryptoError) -> [UInt8] {
        try keys.seal(encoded, associatedData: Self.context + key.value.bytes)
    }

    package static func open(
        _ sealed: ArraySlice<UInt8>, by keys: NodeKeys, key: HoldingKey
    ) throws(BlobError) -> HoldingTerms {
        do {
            return try HoldingTerms(encoded: keys.open(sealed, associatedData: context + key.value.bytes))
        } catch { throw .damaged }
    }
}
