import QuloudCrypto

/// Whom a receipt is for, and in answer to what. A holder keeps a chunk for whoever proved to know `o`, so a receipt that
/// named the chunk alone would count for everybody who wants the same bytes kept.
package struct Addressee: Sendable, Hashable {
    /// `R` and `O`, encoded, of the owner whom the chunk is kept for.
    package let retrievalKey: Bytes32
    package let ownershipKey: Bytes32
    /// The mailbox of the store request, or of the question, that the receipt answers: one run's, or one question's.
    package let mailbox: MailboxID

    package init(retrievalKey: Point, ownershipKey: Point, mailbox: MailboxID) {
        self.retrievalKey = retrievalKey.encoded
        self.ownershipKey = ownershipKey.encoded
        self.mailbox = mailbox
    }

    fileprivate init(from reader: inout WireReader) throws(WireError) {
        // No more than compared with one's own: they need not be points.
        retrievalKey = try reader.bytes32()
        ownershipKey = try reader.bytes32()
        mailbox = try reader.id()
    }

    fileprivate func write(to writer: inout WireWriter) {
        writer.put(retrievalKey)
        writer.put(ownershipKey)
        writer.put(mailbox)
    }
}

/// A holder's signed statement that it has made these exact bytes durable, for this owner, as this run asked: `store_ack`.
/// Deterministic, so sending it twice is harmless.
package struct Receipt: Sendable, Equatable {
    package static let domain = "quloud/v1/store_ack"

    package let chunk: ChunkID
    package let node: NodeID
    package let agreementKey: AgreementKey
    package let addressee: Addressee
    /// Bytes of the sealed chunk.
    package let size: Int
    package let slot: Int
    package let leaseUntil: Timestamp
    package let label: String

    package init(
        chunk: ChunkID, node: NodeID, agreementKey: AgreementKey, addressee: Addressee, size: Int, slot: Int,
        leaseUntil: Timestamp, label: String
    ) {
        self.chunk = chunk
        self.node = node
        self.agreementKey = agreementKey
        self.addressee = addressee
        self.size = size
        self.slot = slot
        self.leaseUntil = leaseUntil
        self.label = label.asLabel
    }

    /// In an answer to a locate: the chunk lies in the trash. It can be fetched while it does; nothing is promised.
    package static let noLease = Timestamp(milliseconds: 0)
    package var isOfTrash: Bool { leaseUntil == Self.noLease }

    fileprivate func write(to writer: inout WireWriter) {
        writer.put(chunk)
        writer.put(node)
        writer.put(agreementKey)
        addressee.write(to: &writer)
        writer.put(size, as: UInt32.self)
        writer.put(UInt8(clamping: slot))
        writer.put(leaseUntil)
        writer.put(short: label.utf8)
    }

    /// What the node signs: domain, then the fields.
    private var transcript: [UInt8] {
        var writer = WireWriter(capacity: 352)
        writer.put(short: Self.domain.utf8)
        write(to: &writer)
        return writer.bytes
    }

    package func signed(by identity: Ed25519.KeyPair) -> SignedReceipt {
        SignedReceipt(receipt: self, signature: identity.sign(transcript))
    }

    /// The values are such as a holder can honestly state, and the node signed them.
    fileprivate func verifies(_ signature: [UInt8]) -> Bool {
        guard (1...Limits.sealedChunkSizeMax).contains(size), slot < Limits.lanes, agreementKey.isUsable else {
            return false
        }
        return Ed25519.verify(signature: signature, message: transcript, publicKey: node.value)
    }

    fileprivate init(from reader: inout WireReader) throws(WireError) {
        self.init(
            chunk: try reader.id(), node: try reader.id(), agreementKey: try reader.id(),
            addressee: try Addressee(from: &reader), size: Int(try reader.integer(UInt32.self)),
            slot: Int(try reader.integer(UInt8.self)),
            leaseUntil: try reader.timestamp(), label: try reader.text())
    }
}

package struct SignedReceipt: Sendable, Equatable {
    package let receipt: Receipt
    /// Ed25519, 64 bytes.
    package let signature: [UInt8]
    /// False also when the values cannot be honest: a size out of range, an agreement key that is none.
    package var isGenuine: Bool { receipt.verifies(signature) }
}

/// Receipts for one mailbox, sealed to it: nobody else learns who holds what.
package enum ReceiptEnvelope {
    package static let receiptsMax = 256

    package static func seal(_ receipts: [SignedReceipt], to mailbox: MailboxID) throws(CryptoError) -> [UInt8] {
        var writer = WireWriter(.storeAcks, capacity: 8 + receipts.count * 352)
        writer.put(receipts.count, as: UInt16.self)
        for signed in receipts {
            signed.receipt.write(to: &writer)
            writer.put(raw: signed.signature)
        }
        return try SealedBox.seal(writer.bytes, to: mailbox.value)
    }

    /// The receipts whose signatures hold. Receipts with wrong signatures are left out, and counted.
    /// - Parameter isOwn: the envelope never left this process, so its signatures are not checked.
    package static func open(
        _ sealed: [UInt8], with keys: SealedBox.KeyPair, isOwn: Bool = false
    ) throws(MessageError) -> (genuine: [SignedReceipt], forged: Int) {
        do {
            guard sealed.count <= Limits.messageSizeMax else { throw MessageError.oversized }
            var reader = try WireReader(keys.open(sealed), expecting: .storeAcks)
            let count = Int(try reader.integer(UInt16.self))
            guard count <= receiptsMax else { throw MessageError.oversized }
            var genuine: [SignedReceipt] = []
            for _ in 0..<count {
                let receipt = try Receipt(from: &reader)
                let signed = SignedReceipt(receipt: receipt, signature: try reader.raw(64))
                if isOwn || signed.isGenuine { genuine.append(signed) }
            }
            try reader.finish()
            return (genuine, count - genuine.count)
        } catch { throw MessageError(error) }
    }
}
