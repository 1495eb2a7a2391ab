import QuloudCore

/// Decides how one chunk comes to its replicas: pure, with time passed in.
///
/// The holders with the least to do are asked first, one ticket each; what does not come is asked of others, then called
/// out in the lanes for whoever is willing, then left. A receipt counts once for each node.
package struct ChunkPlacement: Sendable {
    package enum Step: Equatable, Sendable {
        case wait
        /// Publish tickets to these nodes.
        case direct([NodeID])
        /// Publish tickets in the lanes of these slots, for whoever comes first.
        case openCall(slots: [Int])
        /// Leave the chunk with the replicas it has.
        case giveUp
    }

    package enum Acceptance: Equatable, Sendable {
        case counted, completed
        /// The node's receipt was seen before.
        case known
        /// Enough nodes hold it already: this one may drop it.
        case surplus
    }

    /// More time, for links that are slow: before others are asked, and before the chunk is left.
    struct Allowance: Equatable, Sendable {
        var asking: Duration = .zero
        var leaving: Duration = .zero
    }

    /// Nodes that are to hold it in the end.
    package let target: Int
    /// Nodes that may hold it: as many as were wanted, even if fewer were there to be asked.
    private let most: Int
    package private(set) var holders: Set<NodeID> = []
    /// Rises with every ticket that repeats a call.
    package private(set) var round = 1
    /// Nodes with a ticket that they have not answered.
    package private(set) var asked: Set<NodeID> = []
    private var slotsTaken: Set<Int> = []
    private var nodesTried: Set<NodeID> = []
    /// Nodes that said that they have no space for it.
    private var refused: Set<NodeID> = []
    /// The round of the latest open call.
    private var calledOutIn: Int?
    private var start: Duration
    private var lastStep: Duration
    private(set) var lastReceipt: Duration
    /// Nodes that must not count: they hold it already, or lost it just now.
    private let excluded: Set<NodeID>
    private let policy: PlacementPolicy

    /// - Parameter most: the target, if not given.
    package init(target: Int, most: Int? = nil, excluded: Set<NodeID>, policy: PlacementPolicy, now: Duration) {
        self.target = target
        self.most = max(most ?? target, target)
        self.excluded = excluded
        self.policy = policy
        start = now
        lastStep = now
        lastReceipt = now
    }

    package var missing: Int { max(0, target - holders.count) }
    package var isComplete: Bool { missing == 0 }
    private var isCalledOut: Bool { calledOutIn != nil }

    /// What to publish first, now that the broker has the bytes: only from now on can holders be late.
    /// - Parameter candidates: nodes that announced themselves and have room, best first.
    package mutating func begin(candidates: [NodeID], now: Duration) -> Step {
        (start, lastStep, lastReceipt) = (now, now, now)
        return isComplete ? .giveUp : direct(candidates)
    }

    /// The first tickets are out, which with the bytes that went to the relay for them may have taken long.
    package mutating func ticketsSent(now: Duration) { (start, lastStep, lastReceipt) = (now, now, now) }

    /// Somebody may answer still.
    package var wasAsked: Bool { isCalledOut || !nodesTried.isEmpty }

    /// Node ids are free, and so are receipts: whoever was not asked, and took nothing out of a lane, says nothing of the chunk.
    package func mayAnswer(_ node: NodeID) -> Bool { isCalledOut || nodesTried.contains(node) }

    package mutating func accept(_ node: NodeID, slot: Int, now: Duration) -> Acceptance {
        asked.remove(node)
        guard !excluded.contains(node), !holders.contains(node) else { return .known }
        guard holders.count < most else { return .surplus }
        holders.insert(node)
        slotsTaken.insert(slot)
        lastReceipt = now
        return isComplete ? .completed : .counted
    }

    /// Notes that a node has no space. Returns false if the node had no ticket to refuse.
    package mutating func refuse(_ node: NodeID) -> Bool {
        guard asked.remove(node) != nil else { return false }
        refused.insert(node)
        return true
    }

    /// Asks new nodes in place of those that refused. Gives up when there are none and no answer is outstanding.
    package mutating func replaceRefusers(from candidates: [NodeID], now: Duration) -> Step {
        guard !refused.isEmpty, asked.count < missing else { return .wait }
        let chosen = Array(untried(candidates).prefix(missing - asked.count))
        guard !chosen.isEmpty else { return asked.isEmpty ? .giveUp : .wait }
        nodesTried.formUnion(chosen)
        asked.formUnion(chosen)
        lastStep = now
        return .direct(chosen)
    }

    /// True if `tick` would only wait, whatever the candidates are. Ranking them for every chunk under way is costly.
    func isPatient(now: Duration, quietSince: Duration) -> Bool {
        refused.isEmpty && now - quietSince < min(policy.askOthersAfter, policy.giveUpAfter)
    }

    /// - Parameters:
    ///   - candidates: as for `begin`.
    ///   - quietSince: when the last receipt for any chunk of the run came; while others get theirs, this one waits.
    ///   - allowance: what the links of the nodes that were asked need on top of the policy.
    mutating func tick(
        now: Duration, candidates: [NodeID], quietSince: Duration, allowance: Allowance = Allowance()
    ) -> Step {
        guard !isComplete else { return .wait }
        let replacement = replaceRefusers(from: candidates, now: now)
        if replacement != .wait { return replacement }
        if now - max(lastReceipt, quietSince) >= policy.giveUpAfter + allowance.leaving { return .giveUp }
        guard now - max(lastStep, quietSince) >= policy.askOthersAfter + allowance.asking else { return .wait }
        lastStep = now
        round += 1
        // A holder that turned up late still gets a ticket of its own; the open call stays in the lanes meanwhile.
        let hasNewcomer = isCalledOut && !untried(candidates).isEmpty
        guard now - start >= policy.openCallAfter, !hasNewcomer else { return direct(candidates) }
        // Idle holders seldom look at the lanes, so open calls take turns with addressed tickets.
        if calledOutIn == round - 1, case .direct(let nodes) = direct(candidates) { return .direct(nodes) }
        calledOutIn = round
        return callOut()
    }

    /// What was asked for and has not come, once more: the broker may have lost it.
    package mutating func repeatCalls(now: Duration) -> Step {
        guard !isComplete else { return .wait }
        lastStep = now
        if isCalledOut { return callOut() }
        return asked.isEmpty ? .wait : .direct(asked.sorted())
    }

    private func untried(_ candidates: [NodeID]) -> [NodeID] {
        candidates.filter { !nodesTried.contains($0) && !holders.contains($0) && !excluded.contains($0) }
    }

    private func callOut() -> Step {
        let free = (0..<Limits.lanes).filter { !slotsTaken.contains($0) }
        return .openCall(slots: Array(free.prefix(missing)))
    }

    /// Nodes that were asked without success come last.
    private mutating func direct(_ candidates: [NodeID]) -> Step {
        let open = candidates.filter { !holders.contains($0) && !excluded.contains($0) && !refused.contains($0) }
        let order = open.filter { !nodesTried.contains($0) } + open.filter { nodesTried.contains($0) }
        guard !order.isEmpty else { return .wait }
        let chosen = Array(order.prefix(missing))
        nodesTried.formUnion(chosen)
        asked.formUnion(chosen)
        return .direct(chosen)
    }
}
