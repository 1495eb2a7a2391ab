import QuloudCore
import QuloudHolder
import Synchronization

/// What waits in memory between an owner and a holder in the same process: sealed chunks, tickets and receipts. The
/// uploader's memory limit bounds all three.
package final class LocalQueues: CheckingFabric, LocalOwner {
    private struct Mailbox {
        let limits: [RateLimit]
        var chunks: [ChunkID: Offer.Chunk] = [:]
        let receipts = WorkQueue<Delivery>()
        var failure: FabricError?
    }
    private let mailboxes = Mutex<[MailboxID: Mailbox]>([:])
    private let requests = WorkQueue<Delivery>()
    let member: NodeID
    let time: any TimeSource
    let onUnreadable = Latest<@Sendable (ChunkID) async -> Void>({ _ in })

    /// - Parameter member: the owner's node, to which the holder books what it stores.
    package init(member: NodeID, time: any TimeSource) { (self.member, self.time) = (member, time) }

    // MARK: The owner's side

    func open(_ mailbox: MailboxID, limits: [RateLimit]) {
        mailboxes.withLock { $0[mailbox] = $0[mailbox] ?? Mailbox(limits: limits) }
    }

    func put(_ offer: Offer, in mailbox: MailboxID) async throws {
        let (limits, size) = mailboxes.withLock { all in
            let new = offer.chunks.filter { all[mailbox]?.chunks[$0.id] == nil }
            return (all[mailbox]?.limits ?? [], new.reduce(0) { $0 + $1.sealed.count })
        }
        for limit in limits { try await limit.pass(size) }
        mailboxes.withLock { all in
            for chunk in offer.chunks { all[mailbox]?.chunks[chunk.id] = chunk }
        }
        let ticket = offer.ticket
        requests.put(Delivery(payload: ticket.request, attempt: 1, sender: member, token: ticket.chunk.description))
    }

    func withdraw(_ chunks: [ChunkID], in mailbox: MailboxID) {
        mailboxes.withLock { all in
            for chunk in chunks { all[mailbox]?.chunks[chunk] = nil }
        }
    }

    func close(_ mailbox: MailboxID) { mailboxes.withLock { $0[mailbox] = nil } }

    func receipts(in mailbox: MailboxID, limit: Int, wait: Duration) async -> [[UInt8]] {
        let queue = mailboxes.withLock { $0[mailbox]?.receipts } ?? WorkQueue()
        return await take(from: queue, limit: limit, wait: wait).map(\.payload)
    }

    func failure(of mailbox: MailboxID) -> FabricError? { mailboxes.withLock { $0[mailbox]?.failure } }

    // MARK: The holder's side

    /// Ends the uploads that are under way. Later ones begin afresh.
    package func storeFailed(_ error: any Error, attempt: Int) {
        // A line may be down for a moment. A disk that fails once will fail again, and a busy medium was waited for.
        if let error = error as? BlobStoreError, error.kind == .absent, attempt < 3,
            error.cause == .unreachable || error.cause == .unreadable
        {
            return
        }
        let failure = FabricError(.failed, "\(error)")
        mailboxes.withLock { all in
            for mailbox in all.keys { all[mailbox]?.failure = failure }
        }
    }

    package func foundUnreadable(_ chunk: ChunkID) async { await onUnreadable.value(chunk) }

    package func waiting(for node: NodeID) -> [TicketAddress: Int] { [:] }

    package func tickets(from address: TicketAddress, limit: Int, wait: Duration) async -> [Delivery] {
        await take(from: requests, limit: limit, wait: wait)
    }

    package func settle(_ deliveries: [Delivery], _ settlement: Settlement) {
        guard case .later(let delay) = settlement, !deliveries.isEmpty else { return }
        Task { [time, requests] in
            try? await time.sleep(for: delay)
            for old in deliveries {
                requests.put(
                    Delivery(payload: old.payload, attempt: old.attempt + 1, sender: old.sender, token: old.token))
            }
        }
    }

    package func fetch<Value: Sendable>(
        _ chunk: ChunkID, from postbox: Postbox, _ body: @Sendable (UnsafeRawBufferPointer) -> Value
    ) -> Value? {
        mailboxes.withLock { $0[postbox.mailbox]?.chunks[chunk] }?.sealed.withUnsafeBytes(body)
    }

    package func fetchChecked<Value: Sendable>(
        _ chunk: ChunkID, from postbox: Postbox, _ body: @Sendable (UnsafeRawBufferPointer, _ isGenuine: Bool) -> Value
    ) -> Value? {
        guard let offered = mailboxes.withLock({ $0[postbox.mailbox]?.chunks[chunk] }) else { return nil }
        return offered.sealed.withUnsafeBytes { body($0, offered.isHashed || SealedChunk.id(of: $0) == chunk) }
    }

    package func send(_ receipts: [UInt8], to postbox: Postbox) {
        let queue = mailboxes.withLock { $0[postbox.mailbox]?.receipts }
        queue?.put(Delivery(payload: receipts, attempt: 1, token: ""))
    }

    /// The lock on the holder's folder rules out a second process.
    package func call<Answer: Sendable>(
        _ node: NodeID, patience: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) -> Answer? { nil }

    package func serve(
        as node: NodeID, answer: @escaping @Sendable (Question) async -> [UInt8]?
    ) throws(FabricError) {
        throw FabricError(.unsuitable, "a holder inside its owner's node cannot serve requests over the network")
    }

    private func take(from queue: WorkQueue<Delivery>, limit: Int, wait: Duration) async -> [Delivery] {
        await withTaskGroup(of: [Delivery].self) { [time] group in
            group.addTask { await queue.take(limit) }
            group.addTask {
                try? await time.sleep(for: wait)
                return []
            }
            var taken = await group.next() ?? []
            group.cancelAll()
            // A delivery may arrive just as the time runs out.
            for await late in group { taken += late }
            return taken
        }
    }
}
