import QuloudCore
import QuloudRuntime
import Synchronization

/// Knows how to free the sealed chunks of one owner: it takes delivery of their headers in the background and keeps the
/// subject by which each can be acked, which removes it from the broker. What lies in mailboxes that are not open is removed at once.
final class FreeingQueue: Sendable {
    struct Place: Hashable {
        let mailbox: MailboxID
        let chunk: ChunkID
    }

    private struct State {
        var open: Set<MailboxID> = []
        var tokens: [Place: String] = [:]
        /// Freed lately, with their turn. Their messages may yet come, even after a token was used: that of a
        /// message which the broker has lost does not free the one that was sent again.
        var freed: [Place: Int] = [:]
        var turn = 0
        /// Published, as far as we know, and neither delivered nor, once freed, removed.
        var undelivered: Set<Place> = []
        var lastSequence: UInt64 = 0
        var reader: Task<Void, Never>?

        mutating func noteFreed(_ place: Place) {
            turn += 1
            freed[place] = turn
            guard freed.count >= FreeingQueue.freedMax else { return }
            let oldest = turn - FreeingQueue.freedMax / 2
            freed = freed.filter { $0.value > oldest }
        }
    }

    /// Chunks whose messages may be waited for; more are left to the stream's maximum age.
    private static let awaitedMax = 50_000

    /// The older half is forgotten when there are so many, and left to the closing of its mailbox.
    private static let freedMax = 20_000

    /// Chunks known to lie at the broker. Far more than are ever in flight.
    private static let tokensMax = 100_000

    /// What comes meanwhile is taken together.
    private static let gather: Duration = .milliseconds(100)

    /// A short pull is soon renewed if the broker loses it; a long one costs an idle node almost nothing.
    private static let busyWait: Duration = .seconds(20)
    private static let idleWait: Duration = .seconds(300)

    let consumer: FabricConsumer
    private let link: FabricLink
    private let state = Mutex(State())

    init(_ member: NodeID, _ link: FabricLink) {
        self.link = link
        consumer = FabricConsumers.freeing(member)
    }

    deinit {
        stop()
    }

    /// True for the first mailbox of this process.
    func open(_ mailbox: MailboxID) -> Bool {
        state.withLock { state in
            state.open.insert(mailbox)
            return state.reader == nil
        }
    }

    /// Starts taking delivery.
    func start() {
        let reader = Task { [weak self, link, consumer] in
            var failures = 0
            var wait = Self.idleWait
            while !Task.isCancelled {
                do throws(FabricError) {
                    let messages = try await link.take(consumer, limit: 512, wait: wait)
                    failures = 0
                    wait = messages.isEmpty ? Self.idleWait : Self.busyWait
                    guard let self else { return }
                    await self.note(messages)
                    // A delivery for each chunk would cost more than the wait.
                    try? await Task.sleep(for: Self.gather)
                } catch {
                    guard link.connection.state.link != .closed, !Task.isCancelled else { return }
                    failures += 1
                    if failures == 3 {
                        link.log(
                            Note(
                                .brokerDelayed, subject: consumer.text,
                                "cannot free uploaded chunks on the broker; retrying: \(error)"))
                    }
                    try? await link.connection.waitUntilConnected(timeout: .seconds(20))
                    try? await Task.sleep(
                        for: Backoff(.milliseconds(100), upTo: .seconds(2)).pause(after: failures + 1))
                }
            }
        }
        state.withLock { state in
            state.reader?.cancel()
            state.reader = reader
        }
    }

    func stop() {
        state.withLock { $0.reader?.cancel() }
    }

    /// A chunk about to be published is wanted again, whatever was freed before.
    func keep(_ place: Place) {
        state.withLock { state in
            state.freed[place] = nil
            if state.tokens[place] == nil, state.undelivered.count < Self.awaitedMax { state.undelivered.insert(place) }
        }
    }

    /// Frees chunks, those that were not delivered yet as soon as they are.
    func free(_ places: [Place]) async {
        let known = state.withLock { state in
            var known: [(Place, String)] = []
            for place in places {
                state.noteFreed(place)
                if let token = state.tokens.removeValue(forKey: place) { known.append((place, token)) }
            }
            return known
        }
        await remove(known)
    }

    /// The broker did not take it.
    func notPublished(_ place: Place) {
        _ = state.withLock { $0.undelivered.remove(place) }
    }

    /// Forgets a mailbox. What was published to it last is waited for, unless the broker has purged it.
    func close(_ mailbox: MailboxID, isPurged: Bool) async {
        state.withLock { state in
            state.open.remove(mailbox)
            state.freed = state.freed.filter { $0.key.mailbox != mailbox }
            if isPurged { state.undelivered = state.undelivered.filter { $0.mailbox != mailbox } }
        }
        let known = state.withLock { state in
            let known = state.tokens.filter { $0.key.mailbox == mailbox }
            for place in known.keys { state.tokens[place] = nil }
            return known.map { ($0.key, $0.value) }
        }
        guard !isPurged else { return }
        await remove(known)
        let deadline = ContinuousClock.now + .seconds(2)
        while state.withLock({ $0.undelivered.contains { $0.mailbox == mailbox } }), ContinuousClock.now < deadline {
            guard (try? await Task.sleep(for: .milliseconds(20))) != nil else { break }
        }
        state.withLock { state in state.undelivered = state.undelivered.filter { $0.mailbox != mailbox } }
    }

    /// Removes the message that lies under the name of a chunk, waiting for its delivery.
    /// - Returns: true when the broker has confirmed that.
    func evict(_ place: Place, within patience: Duration) async -> Bool {
        let deadline = ContinuousClock.now + patience
        while ContinuousClock.now < deadline {
            if let token = state.withLock({ $0.tokens.removeValue(forKey: place) }) {
                return (try? await link.confirm(token)) != nil
            }
            guard (try? await Task.sleep(for: .milliseconds(20))) != nil else { return false }
        }
        return false
    }

    private func note(_ messages: [NATSMessage]) async {
        let due = state.withLock { state in
            var due: [(Place, String)] = []
            for message in messages {
                guard let token = message.reply, let delivery = consumer.delivery(message),
                    let (mailbox, chunk) = FabricSubjects.place(of: message.subject)
                else { continue }
                let place = Place(mailbox: mailbox, chunk: chunk)
                // Counting from the beginning: a new consumer. The old one's subjects could hit other messages.
                if delivery.consumerSequence <= state.lastSequence { state.tokens = [:] }
                state.lastSequence = delivery.consumerSequence
                if state.freed[place] != nil || !state.open.contains(mailbox) {
                    due.append((place, token))
                    continue
                }
                state.undelivered.remove(place)
                if state.tokens.count < Self.tokensMax || state.tokens[place] != nil {
                    state.tokens[place] = token
                }
            }
            return due
        }
        await remove(due)
        state.withLock { state in for (place, _) in due { state.undelivered.remove(place) } }
    }

    /// After a failure, the next delivery is freed.
    private func remove(_ known: [(Place, String)]) async {
        try? await forAll(known) { [link] _, token async throws(FabricError) in _ = try? await link.confirm(token) }
    }
}
