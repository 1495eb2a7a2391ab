import FoundationEssentials

private struct PurgeAnswer: Decodable, Sendable {
    let purged: UInt64
}

private struct SubjectsAnswer: Decodable, Sendable {
    struct State: Decodable, Sendable {
        let messages: UInt64
        let subjects: [String: Int64]?
    }
    let state: State
}

extension JetStream {
    /// Removes every message whose subject matches.
    /// - Returns: how many there were.
    @discardableResult
    func purge(_ stream: String, filter: String) async throws(NATSError) -> UInt64 {
        let body = try Self.encode(["filter": filter], "purge stream", stream)
        let answer: PurgeAnswer = try await call("STREAM.PURGE.\(stream)", "purge stream", stream, body: body)
        return answer.purged
    }

    /// Whether the stream has a message with exactly this subject, without reading it.
    func holds(_ stream: String, _ subject: String) async throws(NATSError) -> Bool {
        try await subjects(in: stream, subject)[subject] ?? 0 > 0
    }

    /// How many messages a stream has of each subject that matches; the server tells of 100,000 subjects at most.
    func subjects(in stream: String, _ filter: String) async throws(NATSError) -> [String: Int64] {
        try await contents(of: stream, filter).matching
    }

    /// The same, and how many messages the stream has in all.
    func contents(
        of stream: String, _ filter: String
    ) async throws(NATSError) -> (matching: [String: Int64], total: UInt64) {
        let body = try Self.encode(["subjects_filter": filter], "inspect stream", stream)
        let answer: SubjectsAnswer = try await call("STREAM.INFO.\(stream)", "inspect stream", stream, body: body)
        return (answer.state.subjects ?? [:], answer.state.messages)
    }
}
