import QuloudCore

extension FabricError {
    /// What a failure at the broker means to the core, in words that tell a user what to do.
    init(_ error: NATSError) {
        self.init(Self.kind(of: error), Self.text(of: error))
    }

    static let cancelled = FabricError(.failed, "cancelled")
    /// Of a server that is to have none, and of one that has switched it off.
    static let withoutJetStream = FabricError(
        .unable,
        "JetStream is not enabled on this server or for this account; add a `jetstream` block to its configuration, "
            + "or, if a full disk made the server disable it, free up space and restart the server"
    )

    private static func kind(of error: NATSError) -> FabricError.Kind {
        if error.isStoreUsedUp { return .unable }
        if error.isStorageFull { return .full }
        if error.isSubjectTaken { return .occupied }
        return switch error.kind {
        case .unknownHost, .connectionRefused, .unreachable, .notNATS, .tlsFailed, .disconnected, .closed: .unreachable
        // Only said of a request that the server has had for long enough, or of a stream that is not served.
        case .timeout, .noResponders, .jetStreamDisabled: .unable
        case .payloadTooLarge: .tooLarge
        case .authorizationViolation, .permissionDenied: .denied
        case .tlsRequired, .tlsNotOffered, .tooManySubscriptions, .tooFewPendingAcks, .tooManyConsumers: .unsuitable
        // These can pass, so a daemon waits and says why.
        case .tooManyConnections, .tlsFirst, .consumerRefused: .unable
        // The next attempt makes it again.
        case .consumerGone: .unreachable
        case .api where error.saysForgotten: .unreachable
        case .api where error.saysLeaderless: .unable
        case .api, .badSettings, .slowConsumer, .cancelled, .unexpected: .failed
        }
    }

    private static func text(of error: NATSError) -> String {
        if error.isStoreUsedUp { return storeText(of: error) }
        return switch error.kind {
        case .jetStreamDisabled:
            FabricError.withoutJetStream.description
        case .timeout:
            "cannot \(error.operation) \(error.subject): the broker did not respond in time; its JetStream or its disk "
                + "is stalled"
        case .noResponders:
            "cannot \(error.operation) \(error.subject): no stream on the broker accepts it; JetStream or the stream's "
                + "server is down or still starting"
        case .api where error.saysLeaderless:
            "cannot \(error.operation) \(error.subject): too few servers in the broker cluster are online to store "
                + "anything (\(error.detail))"
        case .permissionDenied:
            "cannot \(error.operation) \(error.subject): the credentials do not allow this subject"
                + (error.detail.isEmpty ? "" : " (\(error.detail))")
        case .authorizationViolation: "\(error.description); check the user, password, token or key"
        case .tlsFirst, .tooManyConnections, .tooManySubscriptions, .tooFewPendingAcks, .tooManyConsumers:
            "\(error.description); \(error.hint)"
        default: error.description
        }
    }

    private static func storeText(of error: NATSError) -> String {
        error.detail.contains("no space left")
            ? "the broker's disk is full; free up space there (\(error.operation) \(error.subject): \(error.detail))"
            : "the broker has reached its storage limit; raise max_file_store, max_memory_store or the account's "
                + "limits, or free up disk space (\(error.operation) \(error.subject): \(error.detail))"
    }
}

extension NATSError {
    /// The broker no longer has (or never had) a stream or consumer that this needs.
    var saysForgotten: Bool {
        switch kind {
        case .consumerGone, .noResponders: true
        case .api(_, let code): code == JetStreamErrorCode.streamNotFound || code == JetStreamErrorCode.consumerNotFound
        default: false
        }
    }

    /// The stream is there, and has no leader: too few servers of its cluster are.
    var saysLeaderless: Bool {
        switch kind {
        // A server that loses the leadership while it stores a message sends Raft's own error, without a code.
        case .api(503, 0): detail.contains("not leader")
        case .api(_, let code): JetStreamErrorCode.leaderless.contains(code)
        default: false
        }
    }

    /// More copies are wanted than the broker has servers.
    var saysTooFewServers: Bool { apiErrorCode.map { JetStreamErrorCode.tooFewServers.contains($0) } ?? false }

    /// The broker is a cluster, and too few of its servers are there now.
    var saysServersAreAway: Bool { apiErrorCode == JetStreamErrorCode.noPeers }

    var isDenied: Bool { kind == .permissionDenied }
}
