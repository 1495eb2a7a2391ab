import Synchronization

/// One pull request under way. Read it with `next` until it returns nil, then start another.
///
/// Letting it go early leaves the request at the server until it expires; what it still delivers comes again after the
/// consumer's ack wait.
package final class JetStreamPull: Sendable {
    /// Why a pull ended without an error.
    package enum End: Sendable, Equatable {
        /// As many messages as asked for.
        case complete
        /// Nothing (more) within `expires`, or nothing there for a pull that does not wait.
        case empty
        /// The next message would exceed `maxBytes`, or another limit of the request.
        case limit(String)
        /// The server forgot the request (restart, new leader), or is older than 2.10 and has no such consumer: make sure
        /// of the consumer, then start another.
        case lost
    }

    /// One message, or the end.
    package enum Item: Sendable {
        case message(NATSMessage)
        case end(End)
    }

    private let inbox: NATSSubscription
    private let consumer: String
    private let batch: Int
    private let connection: NATSConnection
    /// How long the server may take, from when it has read the request.
    private let patience: Duration
    private let silenceMax: Duration?
    private struct State {
        var received = 0
        var deadline: ContinuousClock.Instant
        var examined = Examined.nothing
        /// The server has said that all was sent.
        var isSent = false
    }
    /// What round trips have shown since the request was sent.
    private enum Examined {
        case nothing
        /// The server has read the request.
        case request
        /// What it had for us since then has come.
        case answers
    }
    private let state: Mutex<State>

    init(
        inbox: NATSSubscription, over connection: NATSConnection, consumer: String, batch: Int, patience: Duration,
        silenceMax: Duration?
    ) {
        self.inbox = inbox
        self.connection = connection
        self.consumer = consumer
        self.batch = batch
        self.patience = patience
        self.silenceMax = silenceMax
        state = Mutex(State(deadline: .now + patience))
    }

    /// Waits for the next item; one reader at a time.
    /// - Throws: `consumerGone`, `disconnected` (start another pull once the link is back), `permissionDenied`, `api`,
    ///   `closed`, `cancelled`.
    package func next() async throws(NATSError) -> Item {
        guard state.withLock({ $0.received < batch }) else { return .end(.complete) }
        while true {
            let deadline = state.withLock(\.deadline)
            let limit = silenceMax.map { min(deadline, .now + $0) } ?? deadline
            guard let message = try await inbox.next(until: limit) else {
                if state.withLock(\.isSent) { return .end(.complete) }
                if try await isLost() { return .end(.lost) }
                continue
            }
            state.withLock { if $0.examined == .answers { $0.examined = .request } }
            // A delivery always has an ack subject; what it says in a Status header of its own means nothing.
            guard message.reply == nil, let status = message.status else {
                state.withLock { $0.received += 1 }
                return .message(message)
            }
            guard let end = try read(status, message.header("Description") ?? "") else { continue }
            // A server of a cluster delivers when the others know of it, and may say sooner that all was sent.
            guard end == .complete else { return .end(end) }
            state.withLock { state in
                state.isSent = true
                state.deadline = .now + Self.overtaken
            }
        }
    }

    /// How long messages may come after the word that they were sent.
    private static let overtaken: Duration = .seconds(2)

    /// Nothing has come in time. That is only so when the server has had the request for that long: on a slow link it, or what
    /// answers it, may still be on its way.
    private func isLost() async throws(NATSError) -> Bool {
        let examined = state.withLock(\.examined)
        if examined == .answers { return true }
        try await connection.roundTrip()
        state.withLock { state in
            let isRead = examined == .request
            state.examined = isRead ? .answers : .request
            // The last answers may be on their way from the library's threads to ours.
            state.deadline = .now + (isRead ? NATSCore.handingOver : patience)
        }
        return false
    }

    private func read(_ status: Int, _ description: String) throws(NATSError) -> End? {
        let text = description.lowercased()
        switch status {
        case 100: return nil
        case 404, 408: return .empty
        case 409 where text.contains("batch completed"): return .complete
        case 409 where text.contains("leadership change") || text.contains("server shutdown"): return .lost
        case 409 where text.contains("deleted"):
            throw NATSError(.consumerGone, "pull from", consumer, detail: description)
        case 409 where text.contains("maxbytes") || text.contains("max_bytes"): return .limit(description)
        // Nobody listens for this consumer: it, its stream or JetStream itself is gone.
        case 503: throw NATSError(.consumerGone, "pull from", consumer, detail: description)
        default: throw NATSError(.api(code: status, errorCode: 0), "pull from", consumer, detail: description)
        }
    }
}

private struct PullRequest: Encodable {
    let batch: Int
    let expires: Int64?
    let maxBytes: Int?
    let noWait: Bool?
    let heartbeat: Int64?

    private enum CodingKeys: String, CodingKey {
        case batch, expires
        case maxBytes = "max_bytes"
        case noWait = "no_wait"
        case heartbeat = "idle_heartbeat"
    }
}

extension JetStream {
    private static func pullSubject(_ stream: String, _ consumer: String) -> String {
        "$JS.API.CONSUMER.MSG.NEXT.\(stream).\(consumer)"
    }

    /// Ends this connection's older pulls from a consumer with `consumerGone`, because the server has lost them.
    func abandonPulls(_ stream: String, _ consumer: String, startedBefore moment: ContinuousClock.Instant) {
        connection.core.replies.failAll(
            .consumerGone, subject: Self.pullSubject(stream, consumer), openedBefore: moment)
    }

    /// Asks a pull consumer for up to `batch` messages.
    ///
    /// The server keeps the request for `expires`; zero means "what is there now". A pull that the server forgot is
    /// noticed by an own deadline, counted from when the server has read it, sooner with `idleHeartbeat` (at most half of
    /// `expires`).
    /// - Parameter maxBytes: what the server may send at most, subjects and headers included.
    package func pull(
        _ stream: String, _ consumer: String, batch: Int, maxBytes: Int? = nil, expires: Duration,
        idleHeartbeat: Duration? = nil
    ) async throws(NATSError) -> JetStreamPull {
        let what = "\(stream)/\(consumer)"
        let subject = Self.pullSubject(stream, consumer)
        let waits = expires > .zero
        let request = PullRequest(
            batch: batch, expires: waits ? expires.nanoseconds : nil, maxBytes: maxBytes, noWait: waits ? nil : true,
            heartbeat: waits ? idleHeartbeat?.nanoseconds : nil)
        let body = try Self.encode(request, "pull from", what)
        let inbox = try await connection.openDeliveryInbox(
            for: subject, countMax: batch + 1024, bytesMax: maxBytes.map { $0 + (4 << 20) } ?? 256 << 20)
        try await connection.publish(subject, reply: inbox.subject, payload: body)
        return JetStreamPull(
            inbox: inbox, over: connection, consumer: what, batch: batch, patience: expires + timeout,
            silenceMax: waits ? idleHeartbeat.map { $0 * 2 + .milliseconds(500) } : nil)
    }
}
