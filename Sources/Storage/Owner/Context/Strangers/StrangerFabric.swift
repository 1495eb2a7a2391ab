import QuloudCore

/// The fabric of a node that has joined by a link. It knows the host's list of holders before it asks them.
package struct StrangerFabric: OwnerFabric {
    private let base: any OwnerFabric
    private let strangers: Strangers

    package init(_ base: any OwnerFabric, _ strangers: Strangers) {
        self.base = base
        self.strangers = strangers
    }

    package func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, timeout: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable (UnsafeRawBufferPointer) -> Answer?
    ) async throws(FabricError) -> Answer {
        guard kind.isForStrangers else { throw FabricError(.nobody, "node \(node.short) is a stranger") }
        try await strangers.refresh(ifOlderThan: .seconds(600))
        do {
            return try await base.ask(node, kind, timeout: timeout, request: request, accept: accept)
        } catch {
            // Only a new login tells a broker that is away from one that has locked this node out.
            if error.isOfBroker { try await strangers.refresh(ifOlderThan: .seconds(5)) }
            throw error
        }
    }

    package func askAll<Answer: Sendable>(
        _ kind: QuestionKind, patience: Duration, limit: Int, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> [Answer] {
        try await strangers.refresh(ifOlderThan: .seconds(2))
        return try await base.askAll(kind, patience: patience, limit: limit, request: request, accept: accept)
    }

    package func brokerTime() async throws(FabricError) -> Timestamp { try await base.brokerTime() }
    package func open(_ mailbox: MailboxID) async throws(FabricError) { try await base.open(mailbox) }
    package func close(_ mailbox: MailboxID) async { await base.close(mailbox) }
    package func free(_ chunks: [ChunkID], in mailbox: MailboxID) async { await base.free(chunks, in: mailbox) }
    package func publish(_ tickets: [Ticket]) async throws(FabricError) { try await base.publish(tickets) }

    package func publish(_ sealed: [UInt8], as chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) {
        try await base.publish(sealed, as: chunk, in: mailbox)
    }

    package func has(_ chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) -> Bool {
        try await base.has(chunk, in: mailbox)
    }

    package func receipts(in mailbox: MailboxID, limit: Int, wait: Duration) async throws(FabricError) -> [Delivery] {
        try await base.receipts(in: mailbox, limit: limit, wait: wait)
    }

    package func settle(_ deliveries: [Delivery], _ settlement: Settlement) async throws(FabricError) {
        try await base.settle(deliveries, settlement)
    }
}
