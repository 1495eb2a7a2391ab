import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudMembership
import QuloudNATS
import QuloudSystem

extension Succession {
    package init(_ configuration: Configuration) throws {
        let directory = configuration.directory
        try directory.requireNode()
        guard !configuration.runsSharedBroker else {
            throw Failure(
                .usage, "this node is a broker host already",
                hint: "to give that up, get an invitation from the other host and run `quloud join --force`")
        }
        let keys = try directory.nodeKeys()
        // The node retires the former host when it next runs.
        let context = MembershipContext(
            keys: keys, state: directory.state, friends: FriendBook(), time: SystemTime(), entropy: SystemEntropy(),
            logger: .silent, retire: { _ in })
        try self.init(BrokerVisits(configuration: configuration, identity: keys.identity), context)
    }

    /// - Parameter reconfigure: applies settings, and takes them back if the node cannot start with them.
    package func takeOver(
        _ configuration: Configuration, listen: String, publicHost: String?,
        reconfigure: ([ConfigurationOverride]) async throws -> Void
    ) async throws -> SuccessionReport {
        var future = configuration.broker
        _ = try await ServerBinary.find(configured: future.server.isEmpty ? nil : future.server)
        future.listen = listen
        future.publicHost = publicHost ?? future.publicHost
        guard future.isShared else {
            throw Failure(
                .usage, "members could not log in to a broker with these settings",
                hint: "listen on an address other than loopback, and unset [broker] tls_cert_file")
        }
        let report = try prepareTakeover()
        let own = [("broker.listen", listen)] + (publicHost.map { [("broker.public_host", $0)] } ?? [])
        try await reconfigure(Joining.none + own.map { .init(key: $0.0, value: $0.1, flag: "takeover") })
        return report
    }
}
