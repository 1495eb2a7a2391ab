@testable import QuloudNATS

// Calls with which tests drive a broker, and which a node has no use for.

extension JetStream {
    /// Tells the server that a delivered message is done. Not confirmed: a lost ack leads to a redelivery.
    func ack(_ message: NATSMessage) async throws(NATSError) {
        try await connection.publish(try Self.ackSubject(message), payload: Array("+ACK".utf8))
    }

    /// Acks and waits until the server has noted it.
    func ackSync(_ message: NATSMessage) async throws(NATSError) {
        _ = try await connection.request(
            try Self.ackSubject(message), payload: Array("+ACK".utf8), timeout: timeout)
    }

    /// Hands a message back, for redelivery after `delay`.
    func nak(_ message: NATSMessage, delay: Duration? = nil) async throws(NATSError) {
        let text = delay.map { "-NAK {\"delay\": \($0.nanoseconds)}" } ?? "-NAK"
        try await connection.publish(try Self.ackSubject(message), payload: Array(text.utf8))
    }

    /// Never deliver this message again.
    func term(_ message: NATSMessage) async throws(NATSError) {
        try await connection.publish(try Self.ackSubject(message), payload: Array("+TERM".utf8))
    }

    /// Restarts the ack wait of a message that is still being worked on.
    func inProgress(_ message: NATSMessage) async throws(NATSError) {
        try await connection.publish(try Self.ackSubject(message), payload: Array("+WPI".utf8))
    }

    private static func ackSubject(_ message: NATSMessage) throws(NATSError) -> String {
        guard let reply = message.reply, reply.hasPrefix("$JS.ACK.") else {
            throw NATSError(.unexpected, "ack", message.subject, detail: "not a JetStream delivery")
        }
        return reply
    }

    func deleteStream(_ stream: String) async throws(NATSError) {
        let _: Deleted = try await call("STREAM.DELETE.\(stream)", "delete stream", stream)
    }

    private struct Deleted: Decodable, Sendable {
        let success: Bool
    }
}

extension JetStreamPull {
    /// All messages of this pull, and how it ended. Messages received before an error are lost to the caller (they come
    /// again): use `next` where that matters.
    func all() async throws(NATSError) -> (messages: [NATSMessage], end: End) {
        var messages: [NATSMessage] = []
        while true {
            switch try await next() {
            case .message(let message): messages.append(message)
            case .end(let end): return (messages, end)
            }
        }
    }
}

extension NATSConnection {
    /// Asks everybody who listens on `subject` and gathers the answers of `time`, at most `max`.
    ///
    /// Nobody listening gives an empty list.
    func collect(
        _ subject: String, payload: [UInt8], headers: [(String, String)] = [], for time: Duration, max: Int
    ) async throws(NATSError) -> [NATSMessage] {
        let deadline = ContinuousClock.now + time
        let inbox = openInbox(for: subject, countMax: max, bytesMax: 64 << 20)
        try await publish(subject, reply: inbox.subject, payload: payload, headers: headers)
        var answers: [NATSMessage] = []
        while answers.count < max, let answer = try await inbox.next(until: deadline) {
            if answer.status == 503, answer.payloadCount == 0 { break }
            answers.append(answer)
        }
        return answers
    }
}

extension EmbeddedBroker {
    /// Throws unless it runs, and answers with JetStream.
    func health() async throws -> JetStreamAccount {
        guard case .running = state else { throw BrokerError(.notReady, "not running: \(state)") }
        let connection = try await NATSConnection.connect(settings)
        return try await JetStream(connection).accountInfo()
    }
}
