import QuloudCore
import Synchronization

/// A role's connection to the broker, which may come later than the role and may be replaced. Calls without one fail.
package final class ConnectionSlot<Side: Sendable>: Sendable {
    private let state: Latest<Result<Side, FabricError>>
    /// Those that the current connection has opened.
    private let mailboxes = Mutex<Set<MailboxID>>([])

    /// - Parameter absence: by default, an error that nothing waits out.
    package init(absence: FabricError = .notConnected) { state = Latest(.failure(absence)) }

    package func set(_ side: Result<Side, FabricError>) {
        state.set(side)
        mailboxes.withLock { $0 = [] }
    }

    package func side() throws(FabricError) -> Side { try state.value.get() }
}

extension FabricError {
    package static let notConnected = FabricError(.unsuitable, "not connected to a broker")
}

extension ConnectionSlot: Asking, OwnerFabric where Side == any OwnerFabric {
    package func open(_ mailbox: MailboxID) async throws(FabricError) {
        try await side().open(mailbox)
        mailboxes.withLock { _ = $0.insert(mailbox) }
    }

    package func close(_ mailbox: MailboxID) async {
        mailboxes.withLock { _ = $0.remove(mailbox) }
        await (try? side())?.close(mailbox)
    }

    /// A new connection knows nothing of the mailboxes that running work has opened.
    private func side(for mailbox: MailboxID) async throws(FabricError) -> Side {
        let fabric = try side()
        guard mailboxes.withLock({ $0.insert(mailbox).inserted }) else { return fabric }
        do { try await fabric.open(mailbox) } catch {
            mailboxes.withLock { _ = $0.remove(mailbox) }
            throw error
        }
        return fabric
    }

    package func free(_ chunks: [ChunkID], in mailbox: MailboxID) async {
        await (try? side())?.free(chunks, in: mailbox)
    }
    package func publish(_ tickets: [Ticket]) async throws(FabricError) { try await side().publish(tickets) }
    package func brokerTime() async throws(FabricError) -> Timestamp { try await side().brokerTime() }

    package func publish(_ sealed: [UInt8], as chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) {
        try await side(for: mailbox).publish(sealed, as: chunk, in: mailbox)
    }

    package func has(_ chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) -> Bool {
        try await side().has(chunk, in: mailbox)
    }

    package func receipts(in mailbox: MailboxID, limit: Int, wait: Duration) async throws(FabricError) -> [Delivery] {
        try await side(for: mailbox).receipts(in: mailbox, limit: limit, wait: wait)
    }

    package func settle(_ deliveries: [Delivery], _ settlement: Settlement) async throws(FabricError) {
        try await side().settle(deliveries, settlement)
    }

    package func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, timeout: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable (UnsafeRawBufferPointer) -> Answer?
    ) async throws(FabricError) -> Answer {
        try await side().ask(node, kind, timeout: timeout, request: request, accept: accept)
    }

    package func askAll<Answer: Sendable>(
        _ kind: QuestionKind, patience: Duration, limit: Int, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> [Answer] {
        try await side().askAll(kind, patience: patience, limit: limit, request: request, accept: accept)
    }
}

extension ConnectionSlot: HolderFabric where Side == any HolderFabric {
    package func waiting(for node: NodeID) async throws(FabricError) -> [TicketAddress: Int] {
        try await side().waiting(for: node)
    }

    package func tickets(from address: TicketAddress, limit: Int, wait: Duration) async throws(FabricError)
        -> [Delivery]
    {
        try await side().tickets(from: address, limit: limit, wait: wait)
    }

    package func settle(_ deliveries: [Delivery], _ settlement: Settlement) async throws(FabricError) {
        try await side().settle(deliveries, settlement)
    }

    package func fetch<Value: Sendable>(
        _ chunk: ChunkID, from postbox: Postbox, _ body: @Sendable (UnsafeRawBufferPointer) -> Value
    ) async throws(FabricError) -> Value? {
        try await side().fetch(chunk, from: postbox, body)
    }

    package func send(_ receipts: [UInt8], to postbox: Postbox) async throws(FabricError) {
        try await side().send(receipts, to: postbox)
    }

    package func call<Answer: Sendable>(
        _ node: NodeID, patience: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> Answer? {
        try await side().call(node, patience: patience, request: request, accept: accept)
    }

    /// Waits, as a subscription does while its connection is down.
    package func serve(as node: NodeID, answer: @escaping @Sendable (Question) async -> [UInt8]?)
        async throws(FabricError)
    {
        try? await state.wait { (try? $0.get()) != nil }
        try await (try? side())?.serve(as: node, answer: answer)
    }
}
