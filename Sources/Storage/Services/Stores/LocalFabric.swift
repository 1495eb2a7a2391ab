import QuloudCore
import QuloudHolder

/// The former way to make a `LocalChannel`, until `StoreHolder` makes one itself.
struct LocalFabric: HolderChannel {
    let network: EmptyNetwork
    let queues: LocalQueues
    let disk: AnswerQuestions
    let member: NodeID
    var prepare: @Sendable () async -> Void = {}
    var obstacle: @Sendable () -> FabricError? = { nil }

    private var channel: LocalChannel { LocalChannel(to: disk, over: queues, isBucket: true, obstacle: obstacle) }

    func open(_ mailbox: MailboxID, limits: [RateLimit]) { channel.open(mailbox, limits: limits) }
    func withdraw(_ chunks: [ChunkID], in mailbox: MailboxID) { channel.withdraw(chunks, in: mailbox) }
    func close(_ mailbox: MailboxID) { channel.close(mailbox) }

    func offer(_ offers: [Offer], in mailbox: MailboxID) async throws(FabricError) -> Set<ChunkID> {
        await prepare()
        return try await channel.offer(offers, in: mailbox)
    }

    func receipts(in mailbox: MailboxID, limit: Int, wait: Duration) async throws(FabricError) -> [[UInt8]] {
        try await channel.receipts(in: mailbox, limit: limit, wait: wait)
    }

    func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, timeout: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable (UnsafeRawBufferPointer) -> Answer?
    ) async throws(FabricError) -> Answer {
        if kind == .announce { await prepare() }
        return try await channel.ask(node, kind, timeout: timeout, request: request, accept: accept)
    }
}

struct EmptyNetwork {
    let time: any TimeSource
}
