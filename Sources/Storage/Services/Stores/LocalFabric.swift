import QuloudCore
import QuloudHolder

/// An owner's transport to a holder in its own process: the disk of an export, or an own store. Requests for other
/// holders use the network as always, so that none of them is taken for absent.
struct LocalFabric: OwnerFabric {
    let network: any OwnerFabric
    let queues: LocalQueues
    let disk: AnswerQuestions
    let member: NodeID
    /// Called before the holder is asked for space, or given more to store.
    var prepare: @Sendable () async -> Void = {}
    /// Why the holder takes nothing now.
    var obstacle: @Sendable () -> FabricError? = { nil }

    private var diskID: NodeID { disk.context.keys.id }
    private static let address = ReturnAddress("export")

    func open(_ mailbox: MailboxID) {}
    func close(_ mailbox: MailboxID) { queues.close(mailbox) }

    func publish(_ sealed: [UInt8], as chunk: ChunkID, in mailbox: MailboxID) {
        queues.put(sealed, as: chunk, in: mailbox)
    }

    func has(_ chunk: ChunkID, in mailbox: MailboxID) -> Bool { queues.has(chunk, in: mailbox) }
    func free(_ chunks: [ChunkID], in mailbox: MailboxID) { queues.free(chunks, in: mailbox) }

    /// Fallback requests are dropped: the only holder has the direct request already.
    func publish(_ tickets: [Ticket]) async {
        await prepare()
        for ticket in tickets where ticket.address == .node(diskID) { queues.put(ticket) }
    }

    func receipts(in mailbox: MailboxID, limit: Int, wait: Duration) async throws(FabricError) -> [Delivery] {
        let receipts = await queues.receipts(in: mailbox, limit: limit, wait: wait)
        if receipts.isEmpty, let failure = queues.failure(of: mailbox) ?? obstacle() { throw failure }
        return receipts
    }

    func settle(_ deliveries: [Delivery], _ settlement: Settlement) {}

    func brokerTime() async throws(FabricError) -> Timestamp { try await network.brokerTime() }

    func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, timeout: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable (UnsafeRawBufferPointer) -> Answer?
    ) async throws(FabricError) -> Answer {
        guard node == diskID else {
            return try await network.ask(node, kind, timeout: timeout, request: request, accept: accept)
        }
        guard let bytes = await askDisk(kind, request), let answer = bytes.withUnsafeBytes(accept) else {
            throw FabricError(.timeout, "the disk did not answer a \(kind.rawValue) request")
        }
        return answer
    }

    func askAll<Answer: Sendable>(
        _ kind: QuestionKind, patience: Duration, limit: Int, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> [Answer] {
        let own = await askDisk(kind, request).flatMap(accept).map { [$0] } ?? []
        guard own.count < limit else { return own }
        let others = try await network.askAll(
            kind, patience: patience, limit: limit - own.count, request: request, accept: accept)
        return own + others
    }

    private func askDisk(_ kind: QuestionKind, _ request: @Sendable (ReturnAddress) -> [UInt8]) async -> [UInt8]? {
        if kind == .announce { await prepare() }
        return await disk.answer(
            Question(kind: kind, request: request(Self.address), returnAddress: Self.address, sender: member))
    }
}
