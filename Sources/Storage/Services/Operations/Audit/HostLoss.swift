import QuloudCore
import QuloudMembership

/// The holders that the loss of the broker host would put out of reach.
struct HostLoss: Sendable {
    let unreachable: Set<NodeID>
    let remedy: String

    /// nil if a broker would remain, or all holders have lasting links.
    init?(of gone: Set<NodeID>, holders: [NodeID], in node: NodeServices) async {
        guard let host = node.friends.roster?.host, gone.contains(host) else { return nil }
        if node.isRunning { await node.surveyLinks?() }
        let machine = await node.machineStatus()
        guard machine.hub?.isCluster != true else { return nil }
        unreachable = Set(holders).subtracting(gone).filter { holder in
            let link = machine.links?.peer(holder.description)
            // A punched link does not survive a restart of either side.
            return holder != node.node && (link?.path != .direct || link?.isPunched == true)
        }
        guard !unreachable.isEmpty else { return nil }
        remedy = Self.remedy(for: machine.links, isRunning: node.isRunning)
    }

    private static func remedy(for links: LinksStatus?, isRunning: Bool) -> String {
        guard isRunning else { return "start the node and ask again, because only a running node can test its links" }
        guard let links else { return "turn direct links on with `quloud config set links.enabled true`" }
        let now = links.portRemedy ?? "ask those holders to run `quloud doctor`"
        return "\(now); after the loss, a member can also start a new broker, as `quloud help hub` explains"
    }
}
