import QuloudCore
import QuloudHolder

/// Reaches a holder in the owner's own process: that of an own store, or of an export's disk.
///
/// A system call that hangs cannot be cancelled, so the holder answers in a task of its own, which is left behind when
/// time is up. Time counts from the store's last progress: a long proof on a slow disk is no hang. While a task that was
/// left behind has not returned and the store has not advanced, requests fail at once, so that they do not pile up.
/// An upload only waits for receipts, and `StallRule` ends that wait.
package final class LocalChannel: HolderChannel {
    private let node: NodeID
    private let queues: LocalQueues
    private let answer: @Sendable (Question) async -> [UInt8]?
    private let lastProgress: @Sendable () -> Duration
    private let obstacle: @Sendable () -> FabricError?
    /// The least that a request waits for progress. The medium's own deadline comes first, since it knows the cause.
    private let answerPatience: Duration
    /// The first request that was left behind since the store last advanced, and since when it has been stuck.
    private let abandoned = Latest<(answer: Promise<[UInt8]?>, since: Duration)?>(nil)

    /// Other requests may advance for ever while one is stuck.
    private static let answerTimeMax: Duration = .seconds(3600)
    private static let address = ReturnAddress("export")

    /// - Parameters:
    ///   - queues: the fabric of the holder.
    ///   - lastProgress: the uptime at which the store last got something done.
    ///   - obstacle: why the holder takes nothing now.
    package init(
        to node: NodeID, over queues: LocalQueues, isDisk: Bool,
        answer: @escaping @Sendable (Question) async -> [UInt8]?, lastProgress: @escaping @Sendable () -> Duration,
        obstacle: @escaping @Sendable () -> FabricError?
    ) {
        self.node = node
        self.queues = queues
        self.answer = answer
        self.lastProgress = lastProgress
        self.obstacle = obstacle
        answerPatience = isDisk ? MediumDeadline.unresponsive + .seconds(5) : MediumDeadline.unresponsive * 2
    }

    package convenience init(
        to holder: AnswerQuestions, over queues: LocalQueues, isDisk: Bool = true,
        obstacle: @escaping @Sendable () -> FabricError? = { nil }
    ) {
        self.init(
            to: holder.context.keys.id, over: queues, isDisk: isDisk, answer: { await holder.answer($0) },
            lastProgress: { holder.context.watch.lastProgress }, obstacle: obstacle)
    }

    private var time: any TimeSource { queues.time }

    package func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, timeout: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable (UnsafeRawBufferPointer) -> Answer?
    ) async throws(FabricError) -> Answer {
        try requireProgress()
        let question = Question(
            kind: kind, request: request(Self.address), returnAddress: Self.address, sender: queues.member)
        // A download has other places to try, and comes back with more time.
        let bytes = try await awaitAnswer(
            to: question, within: kind == .retrieve ? timeout : max(timeout, answerPatience))
        guard let answer = bytes?.withUnsafeBytes(accept) else {
            throw FabricError(.timeout, "the store did not answer a \(kind.rawValue) request")
        }
        return answer
    }

    package func open(_ mailbox: MailboxID, limits: [RateLimit]) { queues.open(mailbox, limits: limits) }

    /// Offers in lanes are dropped: the only holder has been asked by name.
    package func offer(_ offers: [Offer], in mailbox: MailboxID) async throws(FabricError) -> Set<ChunkID> {
        try requireProgress()
        for offer in offers where offer.holder == node {
            do { try await queues.put(offer, in: mailbox) } catch { throw FabricError(.failed, "cancelled") }
        }
        return []
    }

    package func receipts(in mailbox: MailboxID, limit: Int, wait: Duration) async throws(FabricError) -> [[UInt8]] {
        let receipts = await queues.receipts(in: mailbox, limit: limit, wait: wait)
        if receipts.isEmpty, let failure = queues.failure(of: mailbox) ?? obstacle() { throw failure }
        return receipts
    }

    package func withdraw(_ chunks: [ChunkID], in mailbox: MailboxID) { queues.withdraw(chunks, in: mailbox) }

    package func close(_ mailbox: MailboxID) { queues.close(mailbox) }

    private func awaitAnswer(to question: Question, within patience: Duration) async throws(FabricError) -> [UInt8]? {
        let start = time.uptime
        let answered = Promise<[UInt8]?>()
        let work = Task { [answer] in answered.fulfil(.success(await answer(question))) }
        defer { work.cancel() }
        while true {
            let since = max(start, lastProgress())
            let left = min(since + patience, start + max(patience, Self.answerTimeMax)) - time.uptime
            guard left > .zero else {
                if stuckSince == nil { abandoned.set((answered, since)) }
                throw hang(since: since)
            }
            do {
                if let bytes = try await time.limit(left, { try await answered.value() }) { return bytes }
            } catch { throw FabricError(.failed, "cancelled") }
        }
    }

    private var stuckSince: Duration? {
        guard let (answer, since) = abandoned.value, case .none = answer.current, lastProgress() <= since else {
            return nil
        }
        return since
    }

    private func requireProgress() throws(FabricError) {
        if let since = stuckSince, time.uptime - since >= answerPatience { throw hang(since: since) }
    }

    private func hang(since: Duration) -> FabricError {
        FabricError(.timeout, "it has not responded for \((time.uptime - since).components.seconds) s")
    }
}
