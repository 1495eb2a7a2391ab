import QuloudCore
import QuloudCrypto

extension ForeignParser {
    /// What an owner hears from holders. Inputs are answers without their signature; they get the node's id, and one.
    static let answers = [
        receipt, receiptEnvelope, proofResponse, sumsResponse, stockResponse, standingResponse, outcome, headHeld,
        announcement,
        presence, spaceRefusal, requestRefusal, hello,
        catalogHead, witnessResponse, signedNote, checkpoint,
    ]

    private static let receipt = ForeignParser("receipt") {
        // Fields of one receipt, as the envelope has them.
        var writer = WireWriter()
        let keys = try ForeignKeys.all()
        writer.put(ForeignKeys.chunk)
        writer.put(keys.node.id)
        writer.put(keys.node.agreementKey)
        writer.put(keys.addressee.retrievalKey)
        writer.put(keys.addressee.ownershipKey)
        writer.put(keys.addressee.mailbox)
        writer.put(UInt32(4096))
        writer.put(UInt8(1))
        writer.put(ForeignKeys.now)
        writer.put(short: "rack 1".utf8)
        return [writer.bytes]
    } parse: { bytes in
        let keys = try ForeignKeys.all()
        guard bytes.count <= 1024, let fields = bytes.putting(keys.node.id.value.bytes, at: 32) else { return .refused }
        var transcript = WireWriter()
        transcript.put(short: Receipt.domain.utf8)
        transcript.put(raw: fields)
        let signature = keys.node.identity.sign(transcript.bytes)
        var envelope = WireWriter(.storeAcks)
        envelope.put(UInt16(1))
        envelope.put(raw: fields + signature)
        let opened = try ReceiptEnvelope.open(
            SealedBox.seal(envelope.bytes, to: keys.mailbox.publicKey), with: keys.mailbox)
        guard let genuine = opened.genuine.first else { return .refused }
        return .canonical(genuine.receipt.signed(by: keys.node.identity).signature, signature)
    }

    /// The input is what the envelope holds.
    private static let receiptEnvelope = ForeignParser("receipt-envelope") {
        let keys = try ForeignKeys.all()
        let receipts = [ForeignKeys.chunk, ForeignKeys.otherChunk].map {
            Receipt(
                chunk: $0, node: keys.node.id, agreementKey: keys.node.agreementKey, addressee: keys.addressee,
                size: 4096, slot: 1, leaseUntil: ForeignKeys.now, label: "rack 1"
            ).signed(by: keys.node.identity)
        }
        return [
            try keys.mailbox.open(ReceiptEnvelope.seal(receipts, to: MailboxID(keys.mailbox.publicKey)))
        ]
    } parse: { bytes in
        let keys = try ForeignKeys.all()
        _ = try? ReceiptEnvelope.open(bytes, with: keys.mailbox)
        let opened = try ReceiptEnvelope.open(SealedBox.seal(bytes, to: keys.mailbox.publicKey), with: keys.mailbox)
        return .promise(
            opened.genuine.count + opened.forged <= ReceiptEnvelope.receiptsMax
                && opened.genuine.allSatisfy(\.isGenuine), "receipts that are none")
    }

    /// Fields that are unknown are skipped, so one value has many encodings. The request has the same profile.
    private static let hello = ForeignParser("hello") {
        let node = try ForeignKeys.all().node
        var profile = NodeProfile.own
        (profile.store.condition, profile.store.lossAt) = (.unusable, ForeignKeys.now)
        return [NodeProfile.own, profile].map {
            Array(
                Hello(node: node.id, profile: $0).signed(by: node.identity, request: ForeignKeys.requestHash).dropLast(
                    64))
        }
    } parse: { bytes in
        let node = try ForeignKeys.all().node
        _ = try? HelloRequest.parse(bytes)
        let hello = try Hello.verified(
            try signed(bytes, domain: Hello.domain), from: node.id, request: ForeignKeys.requestHash)
        let again = hello.signed(by: node.identity, request: ForeignKeys.requestHash)
        return .promise(
            try Hello.verified(again, from: node.id, request: ForeignKeys.requestHash) == hello,
            "read again it is another profile")
    }

    private static let spaceRefusal = ForeignParser("store-refusal") {
        let node = try ForeignKeys.all().node
        let refusal = SpaceRefusal(node: node.id, chunks: [ForeignKeys.chunk, ForeignKeys.otherChunk])
        return [Array(refusal.signed(by: node.identity, for: MailboxID(ForeignKeys.requestHash)).dropLast(64))]
    } parse: { bytes in
        let (node, mailbox) = (try ForeignKeys.all().node, MailboxID(ForeignKeys.requestHash))
        let message = try signed(bytes, domain: SpaceRefusal.domain)
        return .canonical(
            try SpaceRefusal.verified(message, for: mailbox).signed(by: node.identity, for: mailbox), message)
    }

    private static let requestRefusal = ForeignParser("request-refusal") {
        [Array(RequestRefusal.signed(by: try ForeignKeys.all().node, request: ForeignKeys.requestHash).dropLast(64))]
    } parse: { bytes in
        let node = try ForeignKeys.all().node
        let message = try signed(bytes, domain: RequestRefusal.domain)
        try RequestRefusal.verify(message, from: node.id, request: ForeignKeys.requestHash)
        return .canonical(RequestRefusal.signed(by: node, request: ForeignKeys.requestHash), message)
    }

    private static let proofResponse = ForeignParser("proof-response") {
        let node = try ForeignKeys.all().node
        let answers: [ProofAnswer] = [
            .proof(ForeignKeys.requestHash, Standing(leaseUntil: ForeignKeys.now)), .unknown, .damaged, .busy, .missing,
            .proof(ForeignKeys.requestHash, ForeignKeys.trashed),
        ]
        let response = ProofResponse(node: node.id, time: ForeignKeys.now, answers: answers)
        return [Array(response.signed(by: node.identity, request: ForeignKeys.requestHash).dropLast(64))]
    } parse: { bytes in
        let node = try ForeignKeys.all().node
        let message = try signed(bytes, domain: ProofResponse.domain)
        guard let count = count(of: message) else { return .refused }
        let response = try ProofResponse.verified(
            message, from: node.id, request: ForeignKeys.requestHash, count: count)
        return .canonical(response.signed(by: node.identity, request: ForeignKeys.requestHash), message)
    }

    private static let sumsResponse = ForeignParser("sums-response") {
        let node = try ForeignKeys.all().node
        let response = ProofResponse(
            node: node.id, time: ForeignKeys.now,
            answers: [.proof(Bytes32(), Standing(leaseUntil: ForeignKeys.now)), .busy], sums: ProofSums())
        return [Array(response.signed(by: node.identity, request: ForeignKeys.requestHash).dropLast(64))]
    } parse: { bytes in
        let node = try ForeignKeys.all().node
        let message = try signed(bytes, domain: ProofResponse.sumsDomain)
        guard let count = count(of: message) else { return .refused }
        let response = try ProofResponse.verified(
            message, from: node.id, request: ForeignKeys.requestHash, count: count, withSums: true)
        return .canonical(response.signed(by: node.identity, request: ForeignKeys.requestHash), message)
    }

    private static let stockResponse = ForeignParser("stock-response") {
        let node = try ForeignKeys.all().node
        var window = StockWindow()
        (window.last, window.count) = (ForeignKeys.chunk, 3)
        window.digest.add(ForeignKeys.chunk)
        window.troubles = [.init(ForeignKeys.chunk, .damaged), .init(ForeignKeys.otherChunk, .missing)]
        let contents: [StockResponse.Content] = [
            .unknown, .window(window), .sums(ProofSums()), .names([ForeignKeys.chunk], isAll: true),
        ]
        return contents.map { content in
            let response = StockResponse(node: node.id, time: ForeignKeys.now, content)
            return Array(response.signed(by: node.identity, request: ForeignKeys.requestHash).dropLast(64))
        }
    } parse: { bytes in
        let node = try ForeignKeys.all().node
        let message = try signed(bytes, domain: StockResponse.domain)
        let response = try StockResponse.verified(message, from: node.id, request: ForeignKeys.requestHash)
        return .canonical(response.signed(by: node.identity, request: ForeignKeys.requestHash), message)
    }

    private static let standingResponse = ForeignParser("standing-response") {
        let node = try ForeignKeys.all().node
        let answers: [StandingAnswer] = [
            .done(Standing(leaseUntil: ForeignKeys.now)), .refused, .damaged, .done(ForeignKeys.trashed),
        ]
        let response = StandingResponse(node: node.id, time: ForeignKeys.now, answers: answers)
        return [Array(response.signed(by: node.identity, request: ForeignKeys.requestHash).dropLast(64))]
    } parse: { bytes in
        let node = try ForeignKeys.all().node
        let message = try signed(bytes, domain: StandingResponse.domain)
        guard let count = count(of: message) else { return .refused }
        let response = try StandingResponse.verified(
            message, from: node.id, request: ForeignKeys.requestHash, count: count)
        return .canonical(response.signed(by: node.identity, request: ForeignKeys.requestHash), message)
    }

    /// How many answers a message says that it holds, behind its node and clock.
    private static func count(of message: [UInt8]) -> Int? {
        let offset = MessageKind.prefixCount + 32 + 8
        return message.count > offset + 1 ? Int(message[offset]) << 8 | Int(message[offset + 1]) : nil
    }

    private static let outcome = ForeignParser("outcome") {
        let node = try ForeignKeys.all().node
        let outcome = Outcome(
            node: node.id, time: ForeignKeys.now, codes: [.done, .refused, .damaged, .busy, .missing])
        return [Array(outcome.signed(by: node.identity, request: ForeignKeys.requestHash).dropLast(64))]
    } parse: { bytes in
        let node = try ForeignKeys.all().node
        _ = try? Outcome.verified(bytes, from: nil, request: ForeignKeys.requestHash)
        let message = try signed(bytes, domain: Outcome.domain)
        let outcome = try Outcome.verified(message, from: node.id, request: ForeignKeys.requestHash)
        return .canonical(outcome.signed(by: node.identity, request: ForeignKeys.requestHash), message)
    }

    private static let headHeld = ForeignParser("head-held") {
        let keys = try ForeignKeys.all()
        return [[], ForeignKeys.head(keys)].map { head in
            let held = HeadHeld(node: keys.node.id, time: ForeignKeys.now, head: head)
            return Array(held.signed(by: keys.node.identity, request: ForeignKeys.requestHash).dropLast(64))
        }
    } parse: { bytes in
        let node = try ForeignKeys.all().node
        _ = try? HeadHeld.verified(bytes, from: nil, request: ForeignKeys.requestHash)
        let message = try signed(bytes, domain: HeadHeld.domain)
        let held = try HeadHeld.verified(message, from: node.id, request: ForeignKeys.requestHash)
        return .canonical(held.signed(by: node.identity, request: ForeignKeys.requestHash), message)
    }

    private static let presence = ForeignParser("presence") {
        let node = try ForeignKeys.all().node
        return [nil, ForeignKeys.now].map { since in
            let claim = PresenceClaim(node: node.id, incarnation: ForeignKeys.requestHash, since: since)
            return Array(claim.signed(by: node.identity, request: ForeignKeys.requestHash).dropLast(64))
        }
    } parse: { bytes in
        let node = try ForeignKeys.all().node
        let message = try signed(bytes, domain: PresenceClaim.domain)
        let claim = try PresenceClaim.verified(message, from: node.id, request: ForeignKeys.requestHash)
        return .canonical(claim.signed(by: node.identity, request: ForeignKeys.requestHash), message)
    }

    /// With the node's id behind the prefix, and its signature at the end.
    static func signed(_ bytes: [UInt8], domain: String) throws -> [UInt8] {
        let node = try ForeignKeys.all().node
        guard let body = bytes.putting(node.id.value.bytes, at: MessageKind.prefixCount) else {
            throw MessageError.malformed
        }
        var transcript = WireWriter()
        transcript.put(short: domain.utf8)
        transcript.put(ForeignKeys.requestHash)
        transcript.put(SHA256.hash(body))
        return body + node.identity.sign(transcript.bytes)
    }

    private static let announcement = ForeignParser("announce") {
        let node = try ForeignKeys.all().node
        let announcement = Announcement(
            node: node.id, time: ForeignKeys.now, agreementKey: node.agreementKey, version: "1.0", label: "rack 1",
            capacityBytes: 1 << 40, freeBytes: 1 << 39, uptime: .seconds(77))
        return [Array(announcement.signed(by: node.identity, request: ForeignKeys.requestHash).dropLast(64))]
    } parse: { bytes in
        let node = try ForeignKeys.all().node
        let message = try signed(bytes, domain: Announcement.domain)
        let announcement = try Announcement.verified(message, request: ForeignKeys.requestHash)
        return .canonical(announcement.signed(by: node.identity, request: ForeignKeys.requestHash), message)
    }

    private static let catalogHead = ForeignParser("catalog-head") {
        [Array(ForeignKeys.head(try ForeignKeys.all()).dropLast(64))]
    } parse: { bytes in
        let keys = try ForeignKeys.all().owner
        _ = try? CatalogHead.verified(bytes)
        guard let body = bytes.putting(keys.headKey.value.bytes, at: 5) else { return .refused }
        var transcript = WireWriter()
        transcript.put(short: CatalogHead.domain.utf8)
        transcript.put(long: body)
        let message = body + keys.head.sign(transcript.bytes)
        let head = try CatalogHead.verified(message)
        _ = try? keys.openHead(head.sealedContent)
        return .canonical(head.signed(by: keys.head), message)
    }
}
