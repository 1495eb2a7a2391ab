import QuloudCore
import Synchronization

/// The broker's part between an owner and one holder in the same process: sealed chunks, store requests and receipts
/// wait in memory. The uploader's memory limit bounds all three.
package final class LocalQueues: HolderFabric {
    private struct Mailbox {
        var chunks: [ChunkID: [UInt8]] = [:]
        let receipts = WorkQueue<Delivery>()
        var failure: FabricError?
    }
    private let mailboxes = Mutex<[MailboxID: Mailbox]>([:])
    private let requests = WorkQueue<Delivery>()
    let member: NodeID
    private let time: any TimeSource

    /// - Parameter member: the owner's node, to which the holder books what it stores.
    package init(member: NodeID, time: any TimeSource) { (self.member, self.time) = (member, time) }

    // MARK: The owner's side

    func put(_ sealed: [UInt8], as chunk: ChunkID, in mailbox: MailboxID) {
        mailboxes.withLock { $0[mailbox, default: Mailbox()].chunks[chunk] = sealed }
    }

    func has(_ chunk: ChunkID, in mailbox: MailboxID) -> Bool {
        mailboxes.withLock { $0[mailbox]?.chunks[chunk] != nil }
    }

    func free(_ chunks: [ChunkID], in mailbox: MailboxID) {
        mailboxes.withLock { all in
            for chunk in chunks { all[mailbox]?.chunks[chunk] = nil }
        }
    }

    func close(_ mailbox: MailboxID) { mailboxes.withLock { $0[mailbox] = nil } }

    func put(_ ticket: Ticket) {
        requests.put(Delivery(payload: ticket.request, attempt: 1, sender: member, token: ticket.chunk.description))
    }

    func receipts(in mailbox: MailboxID, limit: Int, wait: Duration) async -> [Delivery] {
        let queue = mailboxes.withLock { all in
            let found = all[mailbox] ?? Mailbox()
            all[mailbox] = found
            return found.receipts
        }
        return await take(from: queue, limit: limit, wait: wait)
    }

    func failure(of mailbox: MailboxID) -> FabricError? { mailboxes.withLock { $0[mailbox]?.failure } }

    // MARK: The holder's side

    /// Ends the uploads that are under way. Later ones begin afresh.
    func failUploads(_ failure: FabricError) {
        mailboxes.withLock { all in
            for mailbox in all.keys { all[mailbox]?.failure = failure }
        }
    }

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
        let sealed = mailboxes.withLock { $0[postbox.mailbox]?.chunks[chunk] }
        return sealed?.withUnsafeBytes(body)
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
