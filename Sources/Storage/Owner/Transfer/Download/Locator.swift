import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// Finds holders of chunks without knowing any: asks all, and takes the receipts of those that have them.
package struct Locator: Sendable {
    private struct Place: Hashable {
        let chunk: ChunkID
        let node: NodeID
    }

    private let context: OwnerContext

    /// Chunks in one request. Callers that decide between requests page by it; others need not.
    static let pageSize = MessageKind.locateRequest.chunksMax

    package init(_ context: OwnerContext) { self.context = context }

    /// What came of a question.
    struct Found: Sendable {
        var receipts: [ChunkID: [SignedReceipt]] = [:]
        /// As many answers came as were to be waited for: there may be more.
        var isCut = false
        /// How long the last answer took that told something.
        var slowest = Duration.zero

        /// What another question brought, too.
        mutating func add(_ other: Found) {
            for (chunk, signed) in other.receipts {
                let known = Set(receipts[chunk, default: []].map(\.receipt.node))
                receipts[chunk, default: []] += signed.filter { !known.contains($0.receipt.node) }
            }
        }
    }

    /// How long everybody has for so many chunks: a receipt for each is signed.
    func patience(for chunks: Int) -> Duration {
        context.settings.placement.discovery * 2 + .milliseconds(chunks * 4)
    }

    /// Genuine receipts for each chunk that some holder has.
    /// - Parameter answers: how many are waited for at most. Anybody may send them: whoever counts them asks again without, if what
    ///   came is not enough.
    func find(_ chunks: [ChunkHandle], answers: Int? = nil, within patience: Duration) async throws -> Found {
        var found = Found()
        for page in chunks.pages(of: Self.pageSize) {
            let more = try await askAll(page, answers: answers, within: patience)
            found.add(more)
            found.isCut = found.isCut || more.isCut
            found.slowest = max(found.slowest, more.slowest)
        }
        guard !found.isCut else { return found }
        let awaited = context.destinations.nodes { $0.recovery == .awaited }
        // Answers to a broadcast bear no name, so whoever gave no receipt may only be slow.
        let unheard = awaited.subtracting(found.receipts.values.joined().map(\.receipt.node))
        let late = try await unheard.sorted().concurrently { node -> [ChunkID: SignedReceipt] in
            do { return try await ask(node, for: chunks) } catch let error as FabricError where error.isSilence {
                try Task.checkCancellation()
                // The table remembers a holder that stays silent, and the recovery names it.
                return [:]
            }
        }
        for receipts in late { found.add(Found(receipts: receipts.mapValues { [$0] })) }
        return found
    }

    /// The receipts of one node. A chunk without one is not there.
    /// - Throws: `FabricError` also if the node does not answer, which says nothing about its chunks.
    func ask(_ node: NodeID, for chunks: [ChunkHandle]) async throws -> [ChunkID: SignedReceipt] {
        var receipts: [ChunkID: SignedReceipt] = [:]
        for page in chunks.pages(of: Self.pageSize) {
            for signed in try await ask(node, forPage: page) { receipts[signed.receipt.chunk] = signed }
        }
        return receipts
    }

    private func ask(_ node: NodeID, forPage chunks: [ChunkHandle]) async throws -> [SignedReceipt] {
        let keys = try context.keys.mailbox(number: context.entropy.uint64())
        let mailbox = MailboxID(keys.publicKey)
        let (right, ids) = (try await context.vaults.right(to: chunks), chunks.map(\.id))
        let expected = try await addressees(ids, right, claims(to: chunks), mailbox)
        let receipts = try await context.askWhileConnected(node) { (timeout) throws(FabricError) in
            try await context.peers(readingFrom: node).ask(node, .locate, timeout: timeout) {
                try request($0, for: ids, right, mailbox)
            } accept: { answer, _ in
                (try? ReceiptEnvelope.open(Array(answer), with: keys))?.0
            }
        }
        return receipts.filter {
            $0.receipt.node == node && context.believes(node, labelled: $0.receipt.label)
                && expected[$0.receipt.chunk]?.fits($0.receipt.addressee) == true
        }
    }

    private func request(
        _ head: RequestContext, for chunks: [ChunkID], _ right: ReadRight, _ mailbox: MailboxID
    ) throws -> [UInt8] {
        try OwnershipRequest(.locate(answerTo: mailbox), context: head, chunks: chunks).signed(
            with: right.keys, entropy: context.entropy)
    }

    private func askAll(_ chunks: [ChunkHandle], answers: Int?, within patience: Duration) async throws -> Found {
        let keys = try context.keys.mailbox(number: context.entropy.uint64())
        let (right, ids) = (try await context.vaults.right(to: chunks), chunks.map(\.id))
        let expected = try await addressees(ids, right, claims(to: chunks), MailboxID(keys.publicKey))
        let (ownNode, heard) = (context.ownNode, Heard<Place>())
        // An empty answer bears no name, so that of this node's own holder has to be allowed for.
        let countsOwn = ownNode != nil && context.destinations.table.hasOwnHolder
        let limit = answers.map { $0 + (countsOwn ? 1 : 0) } ?? 1024
        let (time, start, times) = (context.time, context.time.uptime, Gathered<Duration>())
        let answers = try await context.peers(readingFrom: nil).askAll(.locate, patience: patience, limit: limit) {
            try request($0, for: ids, right, MailboxID(keys.publicKey))
        } accept: { answer, _ -> [SignedReceipt]? in
            guard let (genuine, forged) = try? ReceiptEnvelope.open(answer, with: keys) else { return nil }
            // That a node has none of them is an answer, too, where answers are counted.
            let isEmpty = genuine.allSatisfy { countsOwn && $0.receipt.node == ownNode }
            if isEmpty, forged == 0, answers != nil { return [] }
            let news = genuine.filter {
                expected[$0.receipt.chunk]?.fits($0.receipt.addressee) == true && $0.receipt.node != ownNode
                    && context.believes($0.receipt.node, labelled: $0.receipt.label)
                    && heard.isNew(Place(chunk: $0.receipt.chunk, node: $0.receipt.node))
            }
            guard !news.isEmpty else { return nil }
            times.add(time.uptime - start)
            return news
        }
        var found: [ChunkID: [NodeID: SignedReceipt]] = [:]
        for signed in answers.joined() { found[signed.receipt.chunk, default: [:]][signed.receipt.node] = signed }
        return Found(
            receipts: found.mapValues { Array($0.values) }, isCut: answers.count >= limit,
            slowest: times.all.max() ?? .zero)
    }

    /// `nil` for chunks that somebody else owns.
    private func claims(to chunks: [ChunkHandle]) async throws -> ClaimRight? {
        context.isReader ? nil : try await context.vaults.claims(to: chunks)
    }

    /// Whom receipts must be for: a holder that keeps a chunk for somebody else gives this owner nothing.
    private struct Expected: Sendable {
        let retrievalKey: Bytes32
        /// `nil` for whoever may read, and need not know who owns it.
        let ownershipKey: Bytes32?
        let mailbox: MailboxID

        func fits(_ addressee: Addressee) -> Bool {
            addressee.retrievalKey == retrievalKey && addressee.mailbox == mailbox
                && (ownershipKey.map { $0 == addressee.ownershipKey } ?? true)
        }
    }

    private func addressees(
        _ chunks: [ChunkID], _ right: ReadRight, _ claims: ClaimRight?, _ mailbox: MailboxID
    ) throws(CryptoError) -> [ChunkID: Expected] {
        var addressees: [ChunkID: Expected] = [:]
        for chunk in chunks {
            addressees[chunk] = Expected(
                retrievalKey: try right.keys(of: chunk).publicPoint.encoded,
                ownershipKey: try claims?.keys(of: chunk).publicPoint.encoded, mailbox: mailbox)
        }
        return addressees
    }
}
