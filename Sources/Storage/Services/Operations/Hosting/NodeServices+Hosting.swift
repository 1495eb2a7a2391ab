import QuloudCore
import QuloudMembership

extension NodeServices {
    func requiredHosting() throws(Failure) -> Hosting {
        if let hosting = try roles.hosting() { return hosting }
        try refuseStranger()
        if let waiting {
            throw Failure(
                .fabricUnreachable, "the node is waiting \(waiting)",
                hint: "start the broker host; if it is gone for good, see `quloud help hub`")
        }
        if !isRunning { _ = try requiredHub() }
        throw Failure(
            .notFound, "this node is in no network whose broker Quloud manages",
            hint: "join one with `quloud join`, or open this node's broker to others with "
                + "`quloud config set broker.listen 0.0.0.0:4222`")
    }

    func requiredCluster() throws(Failure) -> ClusterService {
        guard let cluster = try requiredHosting().cluster else {
            throw Failure(
                .notFound, "this node is not the broker host",
                hint: "run this command on \(friends.roster?.hostName ?? "the broker host")")
        }
        return cluster
    }

    /// Losing a co-host changes the broker for everybody, which must not happen in passing.
    func refuseCoHost(_ member: NodeID, to action: String) async throws(Failure) {
        let coHosts = await hosting?.status(isFresh: false).hosts.dropFirst() ?? []
        guard let name = coHosts.first(where: { $0.node == member.description })?.name else { return }
        // A broker cannot have two hosts, so the last two co-hosts go together.
        let names = coHosts.count == 2 ? coHosts.map(\.name) : [name]
        let command = "quloud hub remove " + names.map { Wording.argument($0) }.joined(separator: " ")
        throw Failure(
            .partly, "cannot \(action): \(name) is a co-host of the broker",
            hint: "first run `\(command)` on the broker host, or add --force")
    }
}
