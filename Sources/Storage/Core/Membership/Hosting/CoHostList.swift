import QuloudCrypto

/// The co-hosts that a broker host has chosen, and the rules for changing them.
package struct CoHostList: Sendable, Equatable {
    package private(set) var chosen: [CoHost]
    /// Zero until the list first changes.
    package private(set) var generation: Bytes32
    /// The roster number of the plan from which a recovered host has the list; nil once its operator has changed it.
    package private(set) var recoveredAt: UInt64?

    package init(_ chosen: [CoHost] = [], generation: Bytes32 = Bytes32(), recoveredAt: UInt64? = nil) {
        (self.chosen, self.generation, self.recoveredAt) = (chosen, generation, recoveredAt)
    }

    /// A lone co-host rests until there is a second one.
    package var active: [CoHost] { chosen.count >= 2 ? chosen : [] }

    package func contains(_ node: NodeID) -> Bool { chosen.contains { $0.node == node } }

    package func plan(rosterNumber: UInt64, at now: Timestamp) -> ClusterPlan {
        ClusterPlan(rosterNumber: rosterNumber, issued: now, generation: generation, coHosts: active)
    }

    /// The operator's choice.
    package mutating func choose(_ coHosts: [CoHost], entropy: any Entropy) throws(Failure) {
        guard coHosts.count != 1 else {
            throw Failure(
                .usage,
                "a broker cannot have two hosts: it needs a majority of them, so it would stop whenever either one "
                    + "is off",
                hint: chosen.count < 2
                    ? "add two members at once, with `quloud hub add NAME NAME`"
                    : "add another host first, or name all co-hosts to return to a single broker")
        }
        guard coHosts.count <= ClusterPlan.coHostsMax else {
            throw Failure(
                .usage, "a broker can have at most \(ClusterPlan.coHostsMax + 1) hosts",
                hint: "remove one with `quloud hub remove NAME`")
        }
        guard Set(coHosts.flatMap { [$0.address.broker, $0.address.route] }).count == 2 * coHosts.count else {
            throw Failure(
                .usage, "two co-hosts have the same address",
                hint: "give one of them another with `quloud hub offer ADDRESS --route-port PORT`")
        }
        recoveredAt = nil
        replace(with: coHosts, entropy)
    }

    /// Follows a co-host to its new address.
    package mutating func move(_ moved: CoHost, entropy: any Entropy) {
        replace(with: chosen.map { $0.node == moved.node ? moved : $0 }, entropy)
    }

    /// Drops former members, and a recovered list that a newer roster has outdated.
    package mutating func follow(_ list: MemberList, entropy: any Entropy) {
        if let recoveredAt, recoveredAt < list.gathering?.number ?? 0 { self = CoHostList() }
        replace(with: chosen.filter { coHost in list.members.contains { $0.node == coHost.node } }, entropy)
    }

    /// Takes the lost host's plan, unless a roster is newer: a former co-host still has a plan that lists it.
    package mutating func recover(_ plan: ClusterPlan, in list: MemberList, at now: Timestamp, entropy: any Entropy) {
        guard let gathering = list.gathering, list.isGathering(at: now), plan.issued < gathering.since,
            plan.rosterNumber >= gathering.number, generation.isZero || plan.rosterNumber > recoveredAt ?? .max
        else { return }
        recoveredAt = plan.rosterNumber
        replace(with: plan.coHosts, entropy)
        follow(list, entropy: entropy)
    }

    private mutating func replace(with coHosts: [CoHost], _ entropy: any Entropy) {
        if coHosts != chosen { (chosen, generation) = (coHosts, entropy.bytes32()) }
    }
}
