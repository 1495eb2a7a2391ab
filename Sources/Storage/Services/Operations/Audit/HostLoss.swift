import QuloudCore
import QuloudMembership

/// The holders that the loss of the broker would put out of reach.
struct HostLoss: Sendable {
    let unreachable: Set<NodeID>
    let remedy: String

    /// nil if a broker would remain, or all holders have lasting links.
    init?(of gone: Set<NodeID>, holders: [NodeID], in node: NodeServices) async {
        guard let host = node.friends.roster?.host,
            Self.stopsBroker(gone, host: host, hub: await node.machineStatus().hub)
        else { return nil }
        if node.isRunning { await node.surveyLinks?() }
        var machine = await node.machineStatus()
        machine.links?.name(by: node.friends)
        unreachable = Set(holders).subtracting(gone).filter { holder in
            let link = machine.links?.peer(holder.description)
            // A punched link does not survive a restart of either side.
            return holder != node.node && (link?.path != .direct || link?.isPunched == true)
        }
        guard !unreachable.isEmpty else { return nil }
        remedy = Self.remedy(for: unreachable, machine.links, hub: machine.hub, isRunning: node.isRunning)
    }

    /// A cluster outlives the loss of one host, and only while all others are in step.
    static func stopsBroker(_ gone: Set<NodeID>, host: NodeID, hub: HubStatus?) -> Bool {
        guard let hub, hub.isCluster else { return gone.contains(host) }
        let names = gone.map(\.description)
        let left = hub.hosts.filter { !names.contains($0.node) }
        guard left.count < hub.hosts.count else { return false }
        let working = left.count { $0.state == .online || $0.state == .behind && $0.lacksRoute && !gone.contains(host) }
        return working < hub.hosts.count - 1
    }

    static func remedy(for holders: Set<NodeID>, _ links: LinksStatus?, hub: HubStatus?, isRunning: Bool) -> String {
        guard isRunning else { return "start the node and ask again, because only a running node can test its links" }
        if let hub, hub.isCluster, !hub.isWhole {
            return "repair the cluster first; `quloud hub status` shows what it lacks"
        }
        guard let links else { return "turn direct links on with `quloud config set links.enabled true`" }
        // These are online, so no open port would help them.
        let unable = holders.sorted().compactMap { links.peer($0.description) }.filter { $0.obstacle == .unanswered }
        var steps: [String] = []
        if !unable.isEmpty {
            let names = unable.map { $0.name ?? String($0.node.prefix(12)) }.joined(separator: ", ")
            steps.append("on \(names), install Quloud 0.3 or later, and run `quloud config set links.enabled true`")
        }
        if unable.count < holders.count { steps.append(links.portRemedy ?? "ask those holders to run `quloud doctor`") }
        steps.append("after the loss, a member can also start a new broker, as `quloud help hub` explains")
        return steps.joined(separator: "; ")
    }
}
