import QuloudCore
import QuloudHolder
import QuloudOwner

/// One rehearsal: sets up what a new machine would have, lets `TrialRecovery` run there, and takes it all down again.
struct Rehearsal: Sendable {
    /// This machine is at fault, and nothing was learnt about the destination.
    struct Obstacle: Error { let failure: Failure }

    /// The running node's.
    let context: OwnerContext
    let ports: RehearsalPorts
    let target: RehearsalTarget
    let form: RehearsalForm
    let claim: TrialRecovery.Claim
    /// Hears what a user would be told during the recovery.
    let note: @Sendable (Note) -> Void

    /// Packs whose tables the light form reads besides those that it needs.
    private static let tablesMax = 256

    /// - Throws: `Obstacle`, `TrialRecovery.Shortcoming`, and whatever a recovery throws.
    func run() async throws -> TrialRecovery.Result {
        let hasSettings = try await context.catalog.savedSettings() != nil
        let catalog = try await preparing { try await ports.openCatalog(form) }
        let fresh = context.rehearsing(form, over: catalog, asksPeers: target == .holders)
        let result: TrialRecovery.Result
        switch target {
        case .holders: result = try await recover(in: fresh)
        case .store(let store): result = try await recover(from: store, in: fresh)
        }
        try await checkSettings(in: catalog, areExpected: hasSettings)
        return result
    }

    private func preparing<Value>(_ work: () async throws -> Value) async throws -> Value {
        do { return try await work() } catch { throw Obstacle(failure: Failure(explaining: error)) }
    }

    private func recover(in fresh: OwnerContext) async throws -> TrialRecovery.Result {
        try await TrialRecovery(fresh, against: claim) { if case .note(let said) = $0 { note(said) } }.run()
    }

    private func checkSettings(in catalog: any OwnerCatalog, areExpected: Bool) async throws {
        guard let settings = try await catalog.savedSettings() else {
            if areExpected { throw TrialRecovery.Shortcoming("the recovery did not bring back the settings") }
            return
        }
        do { try ports.checkSettings(settings) } catch {
            let cause = Failure(explaining: error).message
            throw TrialRecovery.Shortcoming("the recovered settings cannot be used: \(cause)")
        }
    }

    // MARK: An own store

    private func recover(from store: OwnStore, in fresh: OwnerContext) async throws -> TrialRecovery.Result {
        let index = try await preparing { try await ports.openIndex() }
        let medium = RehearsalMedium(try ports.medium(store.site), isDisk: store.site.isDisk)
        // The node's own ports would delete the indexes of all other stores.
        let own = StorePorts(
            medium: { _ in medium }, openIndex: { _ in StoreIndex(index, .new, complete: {}, close: { _ in }) },
            keepIndexes: { _ in }, sharesDisk: { _ in false })
        let keeper = StoreKeeper(fresh, ports: own, isDaemon: false, mayWrite: false, note: note)
        let outcome: Result<TrialRecovery.Result, any Error>
        do {
            try await open(store, on: medium, with: keeper, in: fresh)
            outcome = .success(try await recover(in: fresh))
        } catch {
            outcome = .failure(error)
        }
        await keeper.close()
        medium.close()
        return try outcome.get()
    }

    private func open(_ store: OwnStore, on medium: RehearsalMedium, with keeper: StoreKeeper, in fresh: OwnerContext)
        async throws
    {
        guard try await medium.identity() == store.id else { throw Failure.emptied(store) }
        // Before the listing: the packs of a head are written before it.
        _ = try await StoreHeads(on: medium).head(for: context.keys.headKey)
        let hints = form == .light ? context.stores[store.id]?.holder?.context.index : nil
        var census: PackCensus?
        if let hints { census = try await takeCensus(of: medium, knownTo: hints) }
        medium.shown.set(census?.sample(of: Self.tablesMax, draw: context.entropy.unit()))
        try await keeper.configure([store])
        await fresh.stores.lookAgain.value()
        try Task.checkCancellation()
        if let failure = fresh.stores[store.id]?.failure { throw failure }
        guard let hints, let census, let holder = fresh.stores[store.id]?.holder else { return }
        try await requireTables(of: medium.shown.value ?? [], in: holder.context.index, asIn: hints)
        let sampled = SampledStore(holder, on: medium, listed: census.listed, hints: hints)
        fresh.stores.change(store.id) { $0.attached = sampled }
    }

    private func takeCensus(of medium: RehearsalMedium, knownTo hints: any ChunkIndex) async throws -> PackCensus {
        let census = try await PackCensus(of: medium.blobs, knownTo: hints)
        for packs in census.unlisted.pages(of: 64) {
            guard try await !countedChunks(in: packs, by: hints).isEmpty else { continue }
            throw TrialRecovery.Shortcoming(
                "its listing lacks \(Wording.count(census.unlisted.count, "pack")) that the node has written")
        }
        return census
    }

    private func requireTables(of packs: [PackID], in index: any ChunkIndex, asIn hints: any ChunkIndex) async throws {
        for pack in packs {
            let found = try await index.holdings(in: [pack]).filter(\.state.isWhole).map(\.chunk)
            let lacking = try await countedChunks(in: [pack], by: hints).subtracting(found)
            // A chunk with a second copy is indexed only once.
            let elsewhere = try await index.holdings(of: Array(lacking))
            guard let chunk = lacking.subtracting(elsewhere.filter { $1.contains(where: \.state.isWhole) }.keys).min()
            else { continue }
            var shortcoming = TrialRecovery.Shortcoming("pack \(pack.short) does not show all chunks that it should")
            shortcoming.chunk = chunk
            throw shortcoming
        }
    }

    private func countedChunks(in packs: [PackID], by hints: any ChunkIndex) async throws -> Set<ChunkID> {
        try await claim.counted(try await hints.holdings(in: packs).filter { $0.state == .stored }.map(\.chunk))
    }
}
