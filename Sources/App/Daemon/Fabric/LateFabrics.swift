import QuloudCore

/// Fails as an unreachable broker does until the connection is made.
struct LateOwnerFabric: OwnerFabric {
    let late: LateConnection<any OwnerFabric>

    func open(_ mailbox: MailboxID) async throws(FabricError) { try await late.side().open(mailbox) }
    func close(_ mailbox: MailboxID) async { await (try? late.side())?.close(mailbox) }
    func free(_ chunks: [ChunkID], in mailbox: MailboxID) async { await (try? late.side())?.free(chunks, in: mailbox) }
    func publish(_ tickets: [Ticket]) async throws(FabricError) { try await late.side().publish(tickets) }
    func brokerTime() async throws(FabricError) -> Timestamp { try await late.side().brokerTime() }

    func publish(_ sealed: [UInt8], as chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) {
        try await late.side().publish(sealed, as: chunk, in: mailbox)
    }

    func has(_ chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) -> Bool {
        try await late.side().has(chunk, in: mailbox)
    }

    func receipts(in mailbox: MailboxID, limit: Int, wait: Duration) async throws(FabricError) -> [Delivery] {
        try await late.side().receipts(in: mailbox, limit: limit, wait: wait)
    }

    func settle(_ deliveries: [Delivery], _ settlement: Settlement) async throws(FabricError) {
        try await late.side().settle(deliveries, settlement)
    }

    func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, timeout: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable (UnsafeRawBufferPointer) -> Answer?
    ) async throws(FabricError) -> Answer {
        try await late.side().ask(node, kind, timeout: timeout, request: request, accept: accept)
    }

    func askAll<Answer: Sendable>(
        _ kind: QuestionKind, patience: Duration, limit: Int, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> [Answer] {
        try await late.side().askAll(kind, patience: patience, limit: limit, request: request, accept: accept)
    }
}

/// The same for a holder.
struct LateHolderFabric: HolderFabric {
    let late: LateConnection<any HolderFabric>

    func waiting(for node: NodeID) async throws(FabricError) -> [TicketAddress: Int] {
        try await late.side().waiting(for: node)
    }

    func tickets(from address: TicketAddress, limit: Int, wait: Duration) async throws(FabricError) -> [Delivery] {
        try await late.side().tickets(from: address, limit: limit, wait: wait)
    }

    func settle(_ deliveries: [Delivery], _ settlement: Settlement) async throws(FabricError) {
        try await late.side().settle(deliveries, settlement)
    }

    func fetch<Value: Sendable>(
        _ chunk: ChunkID, from postbox: Postbox, _ body: @Sendable (UnsafeRawBufferPointer) -> Value
    ) async throws(FabricError) -> Value? {
        try await late.side().fetch(chunk, from: postbox, body)
    }

    func send(_ receipts: [UInt8], to postbox: Postbox) async throws(FabricError) {
        try await late.side().send(receipts, to: postbox)
    }

    func call<Answer: Sendable>(
        _ node: NodeID, patience: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> Answer? {
        try await late.side().call(node, patience: patience, request: request, accept: accept)
    }

    /// Waits, as a subscription does while its connection is down.
    func serve(as node: NodeID, answer: @escaping @Sendable (Question) async -> [UInt8]?) async throws(FabricError) {
        try await late.sideOnceConnected()?.serve(as: node, answer: answer)
    }
}
