import QuloudCore
import QuloudOwner

/// What the catalog says about the destinations that can be rehearsed.
extension OwnerService {
    /// Stores that are only read promise nothing.
    func rehearsalTargets() async throws -> [RehearsalTarget] {
        guard rehearsalPorts != nil, !context.settings.readsOnly, try await context.catalog.head() != nil else {
            return []
        }
        // Nor does a destination that no set goes to.
        let reach = try await context.catalog.snapshots().newestOfEach.map(\.notes.reach)
        let all = reach.reduce(reach.first ?? .everywhere) { $0.union($1) }
        let stores = context.stores.all.filter { $0.store.role != nil && all.includes(store: $0.id) }
            .map { RehearsalTarget.store($0.store) }
        let hasHolders = try await !context.holdingNodes().isEmpty && !context.settings.isAlone && all.includesMembers
        return stores + (hasHolders ? [.holders] : [])
    }

    /// Why a rehearsal has to wait; nil if the catalog says that a recovery would work now. What is absent or behind
    /// has findings of its own.
    func reasonToPostpone(_ target: RehearsalTarget) async throws -> String? {
        guard let id = target.store?.id else {
            guard context.settings.hasBroker, context.broker.problem == nil else { return "the broker is unreachable" }
            let backups = try await recoverability(without: context.stores.ids).backups.filter(\.goesToMembers)
            guard !backups.isEmpty else { return "there is no complete snapshot" }
            return backups.allSatisfy { $0.spareHolders >= 0 } ? nil : try await shortageAtHolders()
        }
        guard let known = context.stores[id] else { return "the store was removed" }
        guard known.ejectedAt == nil else { return "\(target.name) was ejected" }
        guard known.holder != nil, known.status.mayRead else { return known.absence }
        guard known.record.owner == context.keys.headKey else { return "it still opens with the old recovery phrase" }
        guard try await context.storesWithNewestHead().contains(id) else { return "it is not up to date" }
        let isComplete = try await recoverability().backups.contains { $0.stores?.contains(target.name) == true }
        return isComplete ? nil : "it has no complete snapshot"
    }

    private func shortageAtHolders() async throws -> String {
        let states = HolderStates(try await context.catalog.summary(), in: context)
        let names = states.offline.subtracting(context.stores.ids).map(await peerNaming()).sorted()
        let text = "the holders that are available do not have all of the latest backups"
        return names.isEmpty ? text : "\(text) (unavailable: \(names.joined(separator: ", ")))"
    }

    /// What the catalog counts on now.
    func claim(on target: RehearsalTarget) async throws -> TrialRecovery.Claim {
        let states = HolderStates(try await context.catalog.summary(), in: context)
        let counter = CopyCounter(context, holders: states)
        var claim = TrialRecovery.Claim { [store = target.store?.id] chunks in
            let counted = try await counter.counts(of: chunks).filter { _, count in
                store.map(count.stores.sound.contains) ?? (count.online >= count.needed)
            }
            return Set(counted.keys)
        }
        if target == .holders { claim.holders = try await context.holdingNodes().subtracting(states.offline) }
        let sources = target.store.map { [$0.id] } ?? claim.holders
        claim.head = try await context.catalog.acknowledgedHeads().filter { sources.contains($0.key) }.values.max() ?? 0
        let snapshots = try await context.catalog.snapshots()
        // Read last, so that a backup in between cannot add to the snapshots unnoticed.
        if try await context.catalog.head()?.sequence == claim.head { claim.snapshots = Set(snapshots.map(\.id)) }
        return claim
    }
}
