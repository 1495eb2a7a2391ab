import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// This node's work for the owners whose repair tokens it holds.
actor Delegate {
    /// What this process has seen of one token. Times are uptimes.
    private struct Watch {
        var heardAt: Duration
        var rolledAt: Duration?
        var passedAt: Duration?
        /// The holders that took part in the last pass, and those that were lost then.
        var holders: Set<NodeID> = []
        var lost: Set<NodeID> = []
    }

    nonisolated let tokens: HeldTokens
    private var watches: [RepairTokenID: Watch] = [:]
    /// An expired token's list waits this long for its owner.
    private static let keptFor: Duration = .seconds(180 * 86_400)

    init(_ records: RepairRecords) { tokens = HeldTokens(records) }

    func heard(_ id: RepairTokenID, at uptime: Duration) {
        watches[id, default: Watch(heardAt: uptime)].heardAt = uptime
    }

    func isOwnerAway(_ token: RepairToken, at uptime: Duration) -> Bool {
        watches[token.id].map { DelegateRule.isOwnerAway(unheardFor: uptime - $0.heardAt, token.terms) } ?? false
    }

    /// Does what is due. A failure for one owner does not keep the others from their turn.
    func work(as node: OwnerService) async throws {
        var failure: (any Error)?
        let all = try await tokens.all()
        watches = watches.filter { id, _ in all.contains { $0.token.id == id } }
        for held in all {
            let now = node.context.time.now
            if now.since(held.token.terms.expires) > Self.keptFor { try await tokens.forget(held.token.id) }
            guard held.end == nil, !held.token.isExpired(at: now), !held.marks.sections.isEmpty else { continue }
            do { try await look(after: held, as: node) } catch { failure = error }
            try Task.checkCancellation()
        }
        if let failure { throw failure }
    }

    private func look(after known: HeldToken, as node: OwnerService) async throws {
        let (token, uptime) = (known.token, node.context.time.uptime)
        let watch = watches[token.id] ?? Watch(heardAt: uptime)
        let span = watch.rolledAt.map { uptime - $0 }
        guard span.map({ $0 >= DelegateRule.interval(token.terms) }) ?? true else { return }
        watches[token.id] = watch
        watches[token.id]?.rolledAt = uptime
        // Also while the owner is online: a holder that is off whenever the owner is must not look lost.
        let listed = Set(known.silences.keys)
        let roll = try await DelegateRoll(over: RepairLine(node.context, token: token), listed: listed)
        try await tokens.change(token.id) { @Sendable held in
            held.note(responsive: roll.responsive, among: listed, after: span ?? .zero)
            held.totals.refusals.merge(roll.refusals) { $1 }
        }
        guard let held = try await tokens.held(token.id) else { return }
        let age = held.auditedAt.map(node.context.time.now.since)
        let isRegular = age.map { $0 >= DelegateRule.pause(token.terms, isShort: false) || $0 < .zero } ?? true
        let isRetryDue = watch.passedAt.map { uptime - $0 >= DelegateRule.pause(token.terms, isShort: true) } ?? true
        let hasNewHolders = !watch.holders.isSuperset(of: roll.holders.keys)
        let mayHelp =
            held.totals.short > 0 && isRetryDue || held.totals.short + held.totals.unchecked > 0 && hasNewHolders
        guard isRegular || mayHelp || !watch.lost.isSuperset(of: held.lost) else {
            watches[token.id]?.lost = held.lost
            return
        }
        try await pass(over: held, roll, isRegular: isRegular, as: node)
    }

    private func pass(over held: HeldToken, _ roll: DelegateRoll, isRegular: Bool, as node: OwnerService) async throws {
        let (token, time) = (held.token, node.context.time)
        let pass = DelegatePass(RepairLine(node.context, token: token), roll: roll, lost: held.lost, head: held.head)
        var isComplete = true
        for (index, mark) in held.marks.all.enumerated() {
            guard isOwnerAway(token, at: time.uptime), await !node.background.isHeld() else {
                isComplete = false
                break
            }
            guard let page = try await tokens.page(mark.number, of: token.id) else { continue }
            let reads = isRegular && DelegateRule.reads(pageAt: index, inPass: held.passes, token.terms)
            let found = try await pass.run(page, reads: reads)
            if found != page { try await tokens.record(found, from: page, of: token.id) }
        }
        let totals = await pass.totals
        try await tokens.change(token.id) { @Sendable [isComplete] held in
            held.totals.restored += totals.restored
            guard isComplete else { return }
            (held.totals.short, held.totals.unchecked) = (totals.short, totals.unchecked)
            held.totals.refusals = roll.refusals.merging(totals.refusals) { $1 }
            if isRegular { (held.passes, held.auditedAt) = (held.passes + 1, time.now) }
        }
        if isComplete {
            watches[token.id]?.passedAt = time.uptime
            watches[token.id]?.holders = Set(roll.holders.keys)
            watches[token.id]?.lost = held.lost
        }
        guard totals.restored > 0 else { return }
        let name = await node.peerNaming()(token.owner)
        node.logger.tell(
            .delegateRepaired,
            "restored \(Wording.count(totals.restored, "replica")) for \(name), which is away",
            [.subject: .string(name), .replicas: .integer(totals.restored)])
    }
}
