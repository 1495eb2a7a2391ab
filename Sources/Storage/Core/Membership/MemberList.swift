/// The members of a fabric, as the node that runs its broker keeps them: pure.
///
/// A machine that was lost takes the list with it. Its successor, made from the same words, gathers it again from what members were told.
package struct MemberList: Sendable, Equatable {
    /// A list that is being gathered.
    package struct Gathering: Sendable, Equatable {
        package var since: Timestamp
        /// Of the newest roster that somebody brought.
        package var number: UInt64
        /// Who was let go meanwhile, and does not come back by an older roster.
        package var removed: Set<NodeID>

        package init(since: Timestamp, number: UInt64 = 0, removed: Set<NodeID> = []) {
            (self.since, self.number, self.removed) = (since, number, removed)
        }

        /// For so long members may bring what they know.
        package static let span: Duration = .seconds(30 * 86_400)
    }

    package private(set) var members: [Member]
    /// Of the newest roster.
    package private(set) var number: UInt64
    package private(set) var gathering: Gathering?

    package init(_ members: [Member] = [], number: UInt64 = 0, gathering: Gathering? = nil) {
        (self.members, self.number, self.gathering) = (members, number, gathering)
    }

    package func isGathering(at now: Timestamp) -> Bool {
        gathering.map { now.since($0.since) < Gathering.span } ?? false
    }

    /// A node has one place, whatever it was called.
    package mutating func admit(_ member: Member) {
        members.removeAll { $0.node == member.node }
        members.append(member)
        gathering?.removed.remove(member.node)
        number += 1
    }

    package mutating func remove(_ node: NodeID) {
        members.removeAll { $0.node == node }
        gathering?.removed.insert(node)
        number += 1
    }

    /// Keeps nodes out for as long as the list is gathered. The number rises only if a member goes: a list that has not
    /// learnt a roster yet must not look newer than those that members bring.
    package mutating func exclude(_ nodes: Set<NodeID>) {
        for member in members where nodes.contains(member.node) { remove(member.node) }
        gathering?.removed.formUnion(nodes)
    }

    /// Whether a node that is no member has gone, and is not just yet to come back after a recovery.
    package func hasLost(_ node: NodeID, at now: Timestamp) -> Bool {
        !members.contains { $0.node == node } && (!isGathering(at: now) || gathering?.removed.contains(node) == true)
    }

    package mutating func rename(_ node: NodeID, to name: String) {
        for index in members.indices where members[index].node == node { members[index].name = name }
        number += 1
    }

    /// For what else members are to know.
    package mutating func renumber() { number += 1 }

    /// Takes in what a member was told before this list was begun, or before it was put back from a copy. True when it changed anything.
    ///
    /// The newest roster wins: whom it lacks was let go. Who was let in since then stays.
    package mutating func learn(from roster: Roster, at now: Timestamp) -> Bool {
        let gathering = isGathering(at: now) ? gathering : nil
        let isOlder = gathering.map { roster.issued < $0.since } ?? false
        guard roster.number > (isOlder ? gathering?.number ?? 0 : number) else { return false }
        if isOlder { self.gathering?.number = roster.number }
        // Whoever was let in by this machine stays, whatever the clock of the lost one said.
        let begun = gathering?.since ?? roster.issued
        let removed = self.gathering?.removed ?? []
        let newer = members.filter { $0.joined >= begun }
        var names = Set(newer.map(\.name))
        members =
            newer
            + roster.members.filter { old in
                !removed.contains(old.node) && !newer.contains { $0.node == old.node }
            }.map { old in
                var member = old
                while !names.insert(member.name).inserted { member.name += "-2" }
                return member
            }
        number = max(number, roster.number) + 1
        return true
    }
}
