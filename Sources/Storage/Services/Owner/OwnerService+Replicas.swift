import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudSystem

/// Work that keeps the replicas alive: audits, repairs, leases and liveness checks.
extension OwnerService {
    /// While the broker is away, it checks the holders that have a link and does not wait for the others.
    /// - Parameters:
    ///   - wanted: leaves out chunks for which it is false.
    ///   - fromSource: asks for a per-chunk proof wherever the source is unchanged.
    package func audit(
        _ scope: Audit.Scope, only wanted: (@Sendable (ChunkID) -> Bool)? = nil, fromSource: Bool = false,
        observer: @escaping Observer
    ) async throws -> AuditResult {
        let context = await workContext()
        let (result, took) = try await timed {
            try await taking(.audit, observer) { observer in
                try await checking(.audit) {
                    try await Audit(
                        context.with(context.policy.overLinks), tree: tree, fromSource: fromSource, observer: observer
                    )
                    .run(scope, only: wanted)
                }
            }
        }
        await tell(result, took)
        return result
    }

    package func heal(isRoutine: Bool = false, observer: @escaping Observer) async throws -> HealResult {
        let (result, took) = try await timed {
            try await takingTurns(.healing, observer) { observer, turn in
                try await history.watching {
                    try await raiseRedundancy(isRoutine: isRoutine)
                    var result = try await Heal(context, tree: tree, turn: turn, observer: observer).run()
                    if let unchecked = try await UnsearchedSources(context)?.unchecked(among: result.unrecoverable) {
                        result.stillBelow += unchecked.count
                        result.unrecoverable.removeAll(where: unchecked.contains)
                    }
                    // Where there is nothing to do nothing was compared, and what is known of the history stands.
                    if result.chunks == 0 { try await HistoryGuard(context).check() }
                    return result
                }
            }
        }
        try await relieveFullStores(observer)
        tell(result, took)
        return result
    }

    /// Copies a holder's chunks elsewhere if some could not be restored without it. Returns how many still could not.
    package func evacuate(_ node: NodeID, with others: Set<NodeID> = [], observer: @escaping Observer) async throws
        -> Int
    {
        guard try await context.catalog.nextAudits()[node] != nil else { return 0 }
        _ = try await lookAround()
        let going = others.union([node])
        // Nothing has to wait for a running backup if the holder can be spared.
        guard try await RestoreSurvey(context, without: going).counter.unrestorableChunks(on: node) > 0 else {
            if try await context.catalog.headKeepers().subtracting(going).isEmpty { try await publishHead() }
            return 0
        }
        return try await takingTurns(.healing, observer) { observer, turn in
            try await history.watching {
                try await Heal(context, tree: tree, turn: turn, observer: observer).evacuate(node, with: others)
            }
        }
    }

    /// Returns how many leases were renewed.
    package func renewLeases(isRoutine: Bool = false) async throws -> Int {
        let renewed = try await RenewLeases(context, isRoutine: isRoutine).run()
        if renewed > 0 {
            logger.tell(
                .leasesRenewed, "renewed the leases on \(Wording.count(renewed, "replica"))",
                [.replicas: .integer(renewed)])
        }
        return renewed
    }

    /// Meets new holders, and counts the silence of those that do not answer.
    package func lookAround(isRoutine: Bool = false) async throws -> Roll {
        let roll = try await RollCall(context, isRoutine: isRoutine).run()
        for (node, replicas) in roll.givenUp { await tell(givenUp: node, replicas) }
        if !context.settings.readsOnly { try await HistoryGuard(context).checkRestarted() }
        return roll
    }

    /// Whether holders that are leaving have something of this owner's yet, or strangers something that members can take.
    func hasCopiesToMove() async throws -> Bool {
        if !context.isQuietTime, try await StrangerCopies(context)?.mayMove() == true { return true }
        let leaving = Set(context.destinations.table.leaving.keys)
        guard !leaving.isEmpty else { return false }
        let holding = try await Set(context.catalog.nextAudits().keys).union(context.catalog.pendingReleases().keys)
        return !leaving.isDisjoint(with: holding)
    }

    /// Nodes that may not log in any more: what they have counts no longer, and is placed elsewhere. Returns how many copies there were.
    package func giveUp(_ nodes: Set<NodeID>) async throws -> Int {
        try await giveUpSources { $0.kind == .member && nodes.contains($0.id) }
        return try await RollCall(context).expel(nodes)
    }
}
