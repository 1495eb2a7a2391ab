import FoundationEssentials

/// A small JetStream client on plain requests: no hidden subscriptions, no unbounded waiting, every status handled.
package struct JetStream: Sendable {
    package let connection: NATSConnection
    /// How long an API request may take.
    package let timeout: Duration

    package init(_ connection: NATSConnection, timeout: Duration = .seconds(5)) {
        self.connection = connection
        self.timeout = timeout
    }

    /// What the account uses.
    /// - Throws: `jetStreamDisabled` when the server or account has none.
    package func accountInfo() async throws(NATSError) -> JetStreamAccount {
        try await call("INFO", "query", "the JetStream account")
    }

    /// A server that reads its configuration anew, as it does for every invitation, has no JetStream for a moment.
    private static let pausesForReload: [Duration] = [20, 60, 200, 600, 1200].map { .milliseconds($0) }

    /// A request to `$JS.API.<verb>`; `operation` and `subject` are for the error text.
    func call<Answer: Decodable & Sendable>(
        _ verb: String, _ operation: String, _ subject: String, body: [UInt8] = []
    ) async throws(NATSError) -> Answer {
        var pauses = Self.pausesForReload[...]
        while true {
            do throws(NATSError) {
                return try await callOnce(verb, operation, subject, body)
            } catch {
                guard error.kind == .jetStreamDisabled, connection.state.server?.jetStream == true,
                    let pause = pauses.popFirst()
                else { throw error }
                do { try await Task.sleep(for: pause) } catch { throw NATSError(.cancelled, operation, subject) }
            }
        }
    }

    private func callOnce<Answer: Decodable & Sendable>(
        _ verb: String, _ operation: String, _ subject: String, _ body: [UInt8]
    ) async throws(NATSError) -> Answer {
        do throws(NATSError) {
            let reply = try await connection.request("$JS.API.\(verb)", payload: body, timeout: timeout)
            return try Self.decode(reply.payload, operation, subject)
        } catch {
            let kind = error.kind == .noResponders ? .jetStreamDisabled : error.kind
            throw NATSError(kind, operation, subject, detail: error.detail)
        }
    }

    /// The JSON answer, or the error in it.
    static func decode<Answer: Decodable>(
        _ payload: [UInt8], _ operation: String, _ subject: String
    ) throws(NATSError) -> Answer {
        switch try? JSONDecoder().decode(Reply<Answer>.self, from: Data(payload)) {
        case .answer(let answer): return answer
        case .failure(let failure): throw failure.error(operation, subject)
        case nil:
            // For a consumer that has just closed, nats-server 2.9.10 sends the response's type and nothing else.
            let fields = (try? JSONDecoder().decode([String: String].self, from: Data(payload))) ?? [:]
            if fields.count == 1, fields["type"]?.hasPrefix("io.nats.jetstream.api.v1.consumer_") == true {
                let gone = NATSError.Kind.api(code: 404, errorCode: JetStreamErrorCode.consumerNotFound)
                throw NATSError(gone, operation, subject, detail: "consumer not found")
            }
            throw NATSError(.unexpected, operation, subject, detail: "not the expected JSON")
        }
    }

    static func encode(
        _ value: some Encodable, _ operation: String, _ subject: String
    ) throws(NATSError) -> [UInt8] {
        guard let data = try? JSONEncoder().encode(value) else {
            throw NATSError(.unexpected, operation, subject, detail: "cannot encode the request as JSON")
        }
        return [UInt8](data)
    }
}

/// `$JS.API.INFO`, as far as it concerns us.
package struct JetStreamAccount: Sendable, Decodable {
    package let streams: Int
}

private enum Reply<Answer: Decodable>: Decodable {
    case answer(Answer)
    case failure(APIError)

    private enum CodingKeys: String, CodingKey { case error }

    init(from decoder: any Decoder) throws {
        let failure = try decoder.container(keyedBy: CodingKeys.self).decodeIfPresent(APIError.self, forKey: .error)
        self = if let failure { .failure(failure) } else { .answer(try Answer(from: decoder)) }
    }
}

private struct APIError: Decodable {
    let code: Int
    let errorCode: Int?
    let description: String?

    private enum CodingKeys: String, CodingKey {
        case code
        case errorCode = "err_code"
        case description
    }

    func error(_ operation: String, _ subject: String) -> NATSError {
        let number = errorCode ?? 0
        let disabled = JetStreamErrorCode.disabled.contains(number)
        let kind: NATSError.Kind = disabled ? .jetStreamDisabled : .api(code: code, errorCode: number)
        return NATSError(kind, operation, subject, detail: description ?? "")
    }
}

/// The server's `err_code` numbers that we act on.
package enum JetStreamErrorCode {
    /// Not enabled on the server, not enabled for the account.
    static let disabled: Set<Int> = [10076, 10039]
    /// JetStream's cluster, the stream, or too many of its servers are not there.
    static let leaderless: Set<Int> = [10008, 10009, 10118]
    /// More copies than servers: not a cluster, or too few of them.
    static let tooFewServers: Set<Int> = [10074, noPeers, 10052]
    /// A cluster that does not know of enough servers: they may be starting.
    static let noPeers = 10005
    package static let consumerNotFound = 10014
    static let consumerLimit = 10026
    static let pendingAckLimit = 10121
    package static let memoryExceeded = 10028
    package static let storageExceeded = 10047
    package static let streamNotFound = 10059
    package static let streamNameInUse = 10058
    /// A publish that the stream's limits refuse; the description tells which limit.
    package static let storeFailed = 10077
}

extension NATSError {
    /// The server's `err_code`, when JetStream refused.
    package var apiErrorCode: Int? {
        if case .api(_, let code) = kind { code } else { nil }
    }

    /// A write-once subject already holds a message.
    package var isSubjectTaken: Bool {
        apiErrorCode == JetStreamErrorCode.storeFailed && detail.contains("per subject")
    }

    /// The server's disk, or what it or the account may use of it, is used up: nobody but its operator can help.
    package var isStoreUsedUp: Bool {
        switch apiErrorCode {
        case JetStreamErrorCode.storeFailed: detail.contains("no space left") || detail.contains("resource")
        case JetStreamErrorCode.memoryExceeded, JetStreamErrorCode.storageExceeded, 10023, 10002: true
        default: false
        }
    }

    /// The stream, the account or the server has no room for more.
    package var isStorageFull: Bool {
        switch apiErrorCode {
        case JetStreamErrorCode.storeFailed: !isSubjectTaken
        case JetStreamErrorCode.memoryExceeded, JetStreamErrorCode.storageExceeded, 10023, 10002: true
        default: false
        }
    }
}
