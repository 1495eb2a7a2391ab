import QuloudCore

/// What went wrong between this process and the broker.
package struct NATSError: Error, Equatable, Sendable, CustomStringConvertible {
    /// The cases that a caller or a user has to tell apart.
    package enum Kind: Equatable, Sendable {
        /// A setting cannot be used: malformed address, unreadable file, wrong key.
        case badSettings
        /// The host's name does not resolve.
        case unknownHost
        /// Nothing listens at the address.
        case connectionRefused
        /// The address does not answer, for another reason than a refusal.
        case unreachable
        /// Something listens, but it is no NATS server.
        case notNATS
        /// The TLS handshake failed: unknown authority, wrong name, missing client certificate.
        case tlsFailed
        /// The server insists on TLS and the settings do not.
        case tlsRequired
        /// The settings insist on TLS and the server does not offer it.
        case tlsNotOffered
        /// The server waits for a TLS handshake instead of greeting, which libnats 3.4.1 cannot begin with.
        case tlsFirst
        /// The server or the account has reached `max_connections`.
        case tooManyConnections
        /// The connection has reached `max_subscriptions`.
        case tooManySubscriptions
        /// The server or the account allows a consumer a lower `max_ack_pending` than it needs.
        case tooFewPendingAcks(needed: Int)
        /// The account or the stream has reached `max_consumers`.
        case tooManyConsumers
        /// JetStream refused to create a consumer for another reason, which may pass.
        case consumerRefused
        /// The server refuses these credentials.
        case authorizationViolation
        /// The connection is down for now; it is being re-established.
        case disconnected
        /// No answer in time.
        case timeout
        /// Nobody listens on the subject of a request.
        case noResponders
        /// The message is larger than the server's `max_payload`.
        case payloadTooLarge
        /// The credentials do not allow this subject.
        case permissionDenied
        /// The server or the account has no JetStream.
        case jetStreamDisabled
        /// JetStream refused a request: HTTP-like code and the server's own error code (`err_code`).
        case api(code: Int, errorCode: Int)
        /// A pull ended because the consumer or stream is gone, or its server lost it.
        case consumerGone
        /// A subscription's bounds were exceeded and messages were dropped.
        case slowConsumer
        /// The connection was closed by this process.
        case closed
        /// The calling task was cancelled.
        case cancelled
        /// The server or the library answered something that cannot be understood.
        case unexpected
    }

    package let kind: Kind
    /// What was being done, in plain words: "connect", "request", "create stream".
    package let operation: String
    /// The subject, stream or address concerned; never a secret.
    package let subject: String
    /// More from the server, library or system; empty when there is none.
    package let detail: String

    package init(_ kind: Kind, _ operation: String, _ subject: String, detail: String = "") {
        self.kind = kind
        self.operation = operation
        self.subject = subject
        self.detail = detail
    }

    /// The server ended or refused the connection because of one of its limits.
    var exceedsLimit: Bool { kind == .tooManyConnections || kind == .tooManySubscriptions }

    package var description: String {
        let text = "cannot \(operation) \(subject): \(kind.message)"
        return detail.isEmpty ? text : "\(text) (\(detail))"
    }
}

extension NATSError.Kind {
    fileprivate var message: String {
        switch self {
        case .badSettings: "invalid setting"
        case .unknownHost: "unknown host"
        case .connectionRefused: "connection refused"
        case .unreachable: "unreachable"
        case .notNATS: "not a NATS server"
        case .tlsFailed: "TLS handshake failed"
        case .tlsRequired: "the server requires TLS"
        case .tlsNotOffered: "the server does not offer TLS"
        case .tlsFirst: "the server expects a TLS handshake before it greets, which Quloud does not support"
        case .tooManyConnections: "the server has reached its limit on connections"
        case .tooManySubscriptions: "the server allows too few subscriptions for each connection"
        case .tooFewPendingAcks: "the server allows too few unacknowledged messages"
        case .tooManyConsumers: "the server has reached its limit on consumers"
        case .consumerRefused: "rejected by JetStream"
        case .authorizationViolation: "the server rejected the credentials"
        case .disconnected: "disconnected from the broker"
        case .timeout: "timed out"
        case .noResponders: "no responders"
        case .payloadTooLarge: "larger than the server's max_payload"
        case .permissionDenied: "permission denied"
        case .jetStreamDisabled: "JetStream is not enabled"
        case .api(let code, let errorCode): "rejected by JetStream with code \(code), error \(errorCode)"
        case .consumerGone: "the consumer no longer exists"
        case .slowConsumer: "messages were dropped because the reader was too slow"
        case .closed: "connection closed"
        case .cancelled: "cancelled"
        case .unexpected: "unexpected response"
        }
    }
}

extension NATSError: ExplainedError {
    package var failure: Failure { Failure(.fabricUnreachable, description, hint: hint) }

    /// What a user can do about it; empty when nothing is known.
    package var hint: String {
        switch kind {
        case .unknownHost: "check the host name in [fabric] broker"
        case .connectionRefused: "check that the broker is running and that the port is correct"
        case .unreachable: "check the connection and any firewall between this machine and the broker"
        case .notNATS: "check the port in [fabric] broker; another service is listening there"
        case .tlsFailed: "check ca_file, the host name in the certificate, and the client certificate"
        case .tlsRequired: "use a tls:// address and set ca_file"
        case .tlsNotOffered: "configure TLS on the server, or use a nats:// address"
        case .tlsFirst:
            "set `handshake_first: \"auto\"` in the server's tls block or remove that setting, and check that the port "
                + "is the broker's"
        case .tooManyConnections: "raise max_connections for the server and the account; allow five for each node"
        case .tooManySubscriptions: "raise max_subscriptions for the server and the account to 32 or more"
        case .tooFewPendingAcks(let needed):
            "raise max_ack_pending in the JetStream limits of the server and the account to \(needed) or more"
        case .tooManyConsumers:
            "raise max_consumers for the account and its streams; allow eight, and three for each node"
        case .authorizationViolation: "check the user, password, token, credentials file or nkey seed file in [fabric]"
        case .badSettings: "correct the [fabric] settings"
        case .jetStreamDisabled: "enable JetStream in the server's configuration and for this account"
        case .permissionDenied: "allow this user to publish and subscribe to the subject"
        case .disconnected, .timeout, .noResponders, .payloadTooLarge, .api, .consumerGone, .slowConsumer, .closed,
            .cancelled, .unexpected, .consumerRefused:
            ""
        }
    }
}
