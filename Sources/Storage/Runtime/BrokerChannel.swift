import QuloudCore
import Synchronization

/// Reaches holders through the broker's queues. A chunk is uploaded once, however many holders are offered it.
///
/// Its connection may come later than the channel, and may be replaced during an upload. Calls without one fail.
package final class BrokerChannel: HolderChannel, Broadcast {
    private struct Upload {
        let sealed: [UInt8]
        let turn = AsyncLock()
        var isConfirmed = false
        /// The broker may have it, also if that was never confirmed.
        var wasSent = false
    }

    private struct Mailbox {
        var limits: [RateLimit] = []
        /// The connection that has opened it.
        var generation: Int?
        var uploads: [ChunkID: Upload] = [:]
        /// The receipts that were returned last. They come again until they are settled.
        var unsettled: [Delivery] = []
    }

    /// So many at a time, so that the line does not idle while the broker confirms one.
    private static let uploadsMax = 3
    private static let cancelled = FabricError(.failed, "cancelled")

    private let slot: ConnectionSlot<any Relay>
    private let mailboxes = Mutex<[MailboxID: Mailbox]>([:])

    package init(in slot: ConnectionSlot<any Relay>) { self.slot = slot }

    package convenience init(_ relay: any Relay) {
        self.init(in: ConnectionSlot())
        slot.set(.success(relay))
    }

    // MARK: Requests

    package func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, timeout: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable (UnsafeRawBufferPointer) -> Answer?
    ) async throws(FabricError) -> Answer {
        try await slot.side().ask(node, kind, timeout: timeout, request: request, accept: accept)
    }

    package func askAll<Answer: Sendable>(
        _ kind: QuestionKind, patience: Duration, limit: Int, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> [Answer] {
        try await slot.side().askAll(kind, patience: patience, limit: limit, request: request, accept: accept)
    }

    package func brokerTime() async throws(FabricError) -> Timestamp { try await slot.side().brokerTime() }

    // MARK: Uploads

    package func open(_ mailbox: MailboxID, limits: [RateLimit]) async throws(FabricError) {
        mailboxes.withLock { $0[mailbox, default: Mailbox()].limits = limits }
        _ = try await relay(for: mailbox)
    }

    package func offer(_ offers: [Offer], in mailbox: MailboxID) async throws(FabricError) -> Set<ChunkID> {
        let chunks = offers.chunks
        let lost = try await keep(chunks, in: mailbox)
        try await upload(chunks.map(\.id), in: mailbox)
        try await send(offers.map(\.ticket))
        return lost
    }

    package func receipts(in mailbox: MailboxID, limit: Int, wait: Duration) async throws(FabricError) -> [[UInt8]] {
        let relay = try await relay(for: mailbox)
        await settleReceipts(in: mailbox)
        let deliveries = try await relay.receipts(in: mailbox, limit: limit, wait: wait)
        mailboxes.withLock { $0[mailbox]?.unsettled = deliveries }
        return deliveries.map(\.payload)
    }

    package func withdraw(_ chunks: [ChunkID], in mailbox: MailboxID) async {
        let sent = mailboxes.withLock { all in
            chunks.filter { all[mailbox]?.uploads.removeValue(forKey: $0)?.wasSent == true }
        }
        if !sent.isEmpty { await (try? slot.side())?.free(sent, in: mailbox) }
    }

    package func close(_ mailbox: MailboxID) async {
        await settleReceipts(in: mailbox)
        mailboxes.withLock { $0[mailbox] = nil }
        await (try? slot.side())?.close(mailbox)
    }

    // MARK: The steps of an offer, for links that fall back on the broker

    /// Has the chunks at hand until they are withdrawn. Returns those that have to be uploaded again.
    package func keep(_ chunks: [Offer.Chunk], in mailbox: MailboxID) async throws(FabricError) -> Set<ChunkID> {
        let longest = chunks.map(\.sealed.count).max() ?? 0
        guard longest <= Limits.sealedChunkSizeMax else {
            throw FabricError(.tooLarge, "cannot upload a chunk of \(longest) bytes")
        }
        var lost: Set<ChunkID> = []
        for chunk in chunks {
            guard let known = self[chunk.id, mailbox] else {
                mailboxes.withLock { $0[mailbox]?.uploads[chunk.id] = Upload(sealed: chunk.sealed) }
                continue
            }
            guard known.isConfirmed else { continue }
            if !chunk.isDoubtful, try await isStillThere(chunk.id, in: mailbox) { continue }
            mailboxes.withLock { $0[mailbox]?.uploads[chunk.id]?.isConfirmed = false }
            lost.insert(chunk.id)
        }
        return lost
    }

    /// Uploads those of the chunks at hand that the broker lacks.
    /// - Parameter applied: a limit that the broker applies itself.
    package func upload(_ chunks: [ChunkID], in mailbox: MailboxID, except applied: RateLimit? = nil)
        async throws(FabricError)
    {
        let failure = await withTaskGroup(of: FabricError?.self) { group -> FabricError? in
            for (number, chunk) in chunks.enumerated() {
                if number >= Self.uploadsMax, let failure = await group.next() ?? nil { return failure }
                group.addTask { [self] in
                    do throws(FabricError) { try await upload(one: chunk, in: mailbox, except: applied) } catch {
                        return error
                    }
                    return nil
                }
            }
            for await case let failure? in group { return failure }
            return nil
        }
        if let failure { throw failure }
    }

    package func send(_ tickets: [Ticket]) async throws(FabricError) { try await slot.side().publish(tickets) }

    /// Whether the broker has confirmed the chunk.
    package func has(_ chunk: ChunkID, in mailbox: MailboxID) -> Bool { self[chunk, mailbox]?.isConfirmed == true }

    /// Waits until the limits of the upload let so many bytes cross the line.
    package func pass(_ bytes: Int, in mailbox: MailboxID, except applied: RateLimit? = nil) async throws {
        let limits = mailboxes.withLock { $0[mailbox]?.limits ?? [] }
        for limit in limits where limit !== applied { try await limit.pass(bytes) }
    }

    private func upload(one chunk: ChunkID, in mailbox: MailboxID, except applied: RateLimit?) async throws(FabricError)
    {
        guard let turn = self[chunk, mailbox]?.turn else { return }
        do { try await turn.lock() } catch { throw Self.cancelled }
        defer { turn.unlock() }
        guard let upload = self[chunk, mailbox], !upload.isConfirmed else { return }
        do { try await pass(upload.sealed.count, in: mailbox, except: applied) } catch { throw Self.cancelled }
        let relay = try await relay(for: mailbox)
        mailboxes.withLock { $0[mailbox]?.uploads[chunk]?.wasSent = true }
        do throws(FabricError) {
            try await relay.publish(upload.sealed, as: chunk, in: mailbox)
            mailboxes.withLock { $0[mailbox]?.uploads[chunk]?.isConfirmed = true }
        } catch {
            // Other bytes lie there. Holders reject them and the next offer tries again: one chunk must not end a run.
            guard error.kind == .occupied else { throw error }
        }
        // It was withdrawn meanwhile, perhaps before it arrived.
        if self[chunk, mailbox] == nil { await relay.free([chunk], in: mailbox) }
    }

    private func isStillThere(_ chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) -> Bool {
        do throws(FabricError) { return try await slot.side().has(chunk, in: mailbox) } catch {
            guard !error.isOfBroker else { throw error }
            return false
        }
    }

    /// A failure does no harm: the receipts come again, and are known then.
    private func settleReceipts(in mailbox: MailboxID) async {
        let deliveries = mailboxes.withLock { all in
            defer { all[mailbox]?.unsettled = [] }
            return all[mailbox]?.unsettled ?? []
        }
        if !deliveries.isEmpty { try? await slot.side().settle(deliveries, .done) }
    }

    /// A new connection knows nothing of the mailboxes that running work has opened.
    private func relay(for mailbox: MailboxID) async throws(FabricError) -> any Relay {
        let generation = slot.generation
        let relay = try slot.side()
        guard mailboxes.withLock({ $0[mailbox].map { $0.generation != generation } }) == true else { return relay }
        try await relay.open(mailbox)
        mailboxes.withLock { $0[mailbox]?.generation = generation }
        return relay
    }

    private subscript(chunk: ChunkID, mailbox: MailboxID) -> Upload? {
        mailboxes.withLock { $0[mailbox]?.uploads[chunk] }
    }
}
