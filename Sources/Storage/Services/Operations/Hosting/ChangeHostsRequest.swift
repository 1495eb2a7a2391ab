import QuloudCore
import QuloudMembership

/// `quloud hub add` and `quloud hub remove`. A change that leaves the broker worse off is taken back.
package struct ChangeHostsRequest: Operation {
    package static let name = "change-hosts"
    package static let fabricNeed = FabricNeed.never

    package var names: [String]
    package var removes: Bool

    package init(_ names: [String], removes: Bool) { (self.names, self.removes) = (names, removes) }

    private static let patience: Duration = .seconds(75)
    private static let restartsMax = 2

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> HubStatus {
        let (hosting, cluster) = (try node.requiredHosting(), try node.requiredCluster())
        if !removes, try node.roles.strangerDesk() != nil { throw StrangersRequest.clusterConflict }
        try await cluster.turn.lock()
        defer { cluster.turn.unlock() }
        try await cluster.followMembers()
        let before = await cluster.list
        var coHosts = before.chosen
        for name in Set(names).sorted() {
            let member = try member(name, in: node)
            if removes {
                guard before.contains(member) else {
                    throw Failure(.notFound, "\(name) is not a co-host", hint: "`quloud hub status` lists the hosts")
                }
                coHosts.removeAll { $0.node == member }
            } else if !before.contains(member) {
                coHosts.append(CoHost(member, at: try await offer(of: member, name, hosting, cluster).address))
            }
        }
        let status = await hosting.status(isFresh: true)
        guard coHosts != before.chosen else { return status }
        try await cluster.choose(coHosts)
        let text = "restarting the broker on \(Wording.count(coHosts.count + 1, "host")); running work waits for it"
        emit(.note(NoteReport(isWarning: false, isNews: true, text: text)))
        let change = HostChange(adding: removes ? [] : names, to: status)
        do {
            return try await confirm(change, hosting, cluster, emit)
        } catch  where !removes {
            try await cluster.revert(to: before)
            throw error
        }
    }

    private func member(_ name: String, in node: NodeServices) throws(Failure) -> NodeID {
        let member = try node.member(called: name)
        guard member != node.node else {
            throw Failure(
                .usage, "\(name) is the broker host, and always runs a server",
                hint: "name only other members; to replace this machine, use `quloud hub move`")
        }
        return member
    }

    private func offer(
        of member: NodeID, _ name: String, _ hosting: Hosting, _ cluster: ClusterService
    ) async throws -> HostOffer {
        // A host that has just started hears the offers again within seconds.
        for _ in 0..<8 where await cluster.offers[member] == nil { try await cluster.time.sleep(for: .seconds(1)) }
        guard let offer = await cluster.offers[member] else {
            throw Failure(
                .notFound, "\(name) has not offered to be a co-host, or is offline",
                hint: "run `quloud hub offer` on \(name), and leave its node running")
        }
        func series(_ version: String) -> [Substring] { Array(version.split(separator: ".").prefix(2)) }
        if let own = await hosting.status(isFresh: false).hosts.first?.version, series(own) != series(offer.version) {
            throw Failure(
                .usage, "\(name) has nats-server \(offer.version), but this machine has \(own)",
                hint: "install the same release series on all hosts, and restart their nodes")
        }
        return offer
    }

    private func confirm(
        _ change: HostChange, _ hosting: Hosting, _ cluster: ClusterService, _ emit: Emit
    ) async throws -> HubStatus {
        var status = try await outcome(of: change, hosting, cluster.time)
        for _ in 0..<Self.restartsMax where change.isStuck(status) {
            let text = "all servers run, but have not formed the cluster; restarting them"
            emit(.note(NoteReport(isWarning: false, isNews: true, text: text)))
            try await cluster.restart()
            status = try await outcome(of: change, hosting, cluster.time)
        }
        if removes || change.isFormed(status) { return status }
        throw change.failure(status)
    }

    /// The status once the change is complete, or when the time is up.
    private func outcome(of change: HostChange, _ hosting: Hosting, _ time: any TimeSource) async throws -> HubStatus {
        let end = time.uptime + Self.patience
        while true {
            try await time.sleep(for: .seconds(1))
            let status = await hosting.status(isFresh: true)
            if change.isComplete(status) || time.uptime >= end { return status }
        }
    }
}
