import QuloudCore

/// Judges a change of hosts, which restarts every server of the broker.
package struct HostChange {
    private let added: Set<String>
    private let running: Set<String>

    package init(adding added: [String], to before: HubStatus) {
        self.added = Set(added)
        running = Set(before.hosts.filter { $0.state != .offline }.map(\.name))
    }

    /// The change has worked, and need not be taken back.
    package func isFormed(_ status: HubStatus) -> Bool {
        status.isCluster ? status.isReplicated && absent(status).isDisjoint(with: added) : status.isWorking == true
    }

    /// Three of four hosts can form the cluster while the fourth is still restarting.
    package func isComplete(_ status: HubStatus) -> Bool {
        isFormed(status) && absent(status).isDisjoint(with: running)
    }

    /// Nothing is in the way, yet there is no cluster. A server of nats-server 2.9 that starts just after the first
    /// election may never learn of the leader.
    package func isStuck(_ status: HubStatus) -> Bool {
        let allRun = status.hosts.allSatisfy { [.online, .behind].contains($0.state) && $0.problem == nil }
        return status.isCluster && allRun && !isFormed(status)
    }

    /// What to tell the user when the change is taken back.
    package func failure(_ status: HubStatus) -> Failure {
        let summary = "the cluster did not form, so the broker keeps its previous hosts"
        if isStuck(status) {
            return Failure(
                .failed, [summary, "all servers ran, and none reported a problem"],
                hint: "try again when the hosts are less busy; if they run nats-server 2.9, install a later version")
        }
        let missing = status.hosts.filter { $0.state != .online }
        return Failure(
            .failed, [summary] + missing.map { "\($0.name) at \($0.address): \($0.problem ?? "did not join")" },
            hint: "all hosts must reach each co-host's broker port and route port (4222 and "
                + "\(CoHostAddress.usualRoutePort) by default); check addresses and firewalls")
    }

    private func absent(_ status: HubStatus) -> Set<String> {
        Set(status.hosts.filter { $0.state != .online }.map(\.name))
    }
}
