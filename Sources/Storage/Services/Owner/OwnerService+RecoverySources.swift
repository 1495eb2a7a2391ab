import QuloudCore
import QuloudMembership
import QuloudOwner
import QuloudRuntime

/// A recovery from all sources: it learns of them from the history, waits for them, and takes what they know.
extension OwnerService {
    /// Makes the catalog anew from the sources that are within reach, or adds what they know to one that awaits some.
    /// - Parameter givenUp: the sources that the owner gave up in the catalog that this one replaces. For the other
    ///   parameters, see `Recover`.
    package func recover(
        withoutList: Bool = false, withForgotten: Bool = false, givenUp: Set<NodeID> = [],
        members: @escaping @Sendable () -> Set<NodeID> = { [] },
        observer: @escaping Observer,
        early: @escaping @Sendable ([Snapshot]) async throws -> Void = { _ in }
    ) async throws -> RecoverResult {
        try await taking(.alone, observer) { observer in
            let isContinued = try await awaitsSources()
            let before = try await context.catalog.allSnapshots()
            let recovery = Recover(
                isContinued ? await hearingContext() : context, observer: observer, withoutList: withoutList,
                withForgotten: withForgotten, members: members
            ) { found in
                // Before the catalog has them, in case the process ends in between.
                if isContinued || !before.isEmpty { try sources.onNewerHistory.value(before, found) }
                try await early(found)
            }
            let result = try await run(recovery)
            if isContinued { try sources.onNewerHistory.value(before, result.snapshots) }
            try await note(heard: result.heard, headless: result.headless, observer) { record in
                record.at = context.time.now
                record.giveUp(givenUp)
            }
            try await raiseRedundancy(afterLearning: context.catalog.allSnapshots())
            return result
        }
    }

    /// Asks the awaited sources that are within reach, and takes any newer history from them.
    package func hearSources(observer: @escaping Observer) async throws {
        guard try await awaitsSources() else { return }
        try await sources.hearing.withLock {
            try await giveUpDeparted(observer)
            guard let record = try await context.catalog.recovery() else { return }
            let answers = try await SourceAnswers(asking: record.awaited, in: hearingContext())
            let fresh = answers.heard.subtracting(answers.headless.intersection(record.sources(.headless).map(\.id)))
            guard !fresh.isEmpty else { return }
            // Only a search tells whether a peer without a head has chunks.
            if try await hasGaps() || answers.hasNews || !fresh.isDisjoint(with: answers.headless) {
                try await recover(from: answers.heard, observer)
            } else {
                // An interrupted recovery may have taken this head already, without the sources that it names.
                try await note(heard: answers.heard, headless: answers.headless, observer)
            }
            try await tell(answers, of: record.awaited, observer)
        }
    }

    /// Stops waiting for sources. Returns those that were awaited.
    @discardableResult
    package func giveUpSources(_ isMeant: @Sendable (RecoverySource) -> Bool) async throws -> [RecoverySource] {
        let meant = try await context.catalog.awaitedSources().filter(isMeant)
        guard !meant.isEmpty else { return [] }
        try await changeRecovery { $0.giveUp(Set(meant.map(\.id))) }
        for source in meant {
            logger.noting(Note(.sourceGivenUp, subject: source.title, "the recovery no longer waits for it"))
        }
        return meant
    }

    package func awaitsSources() async throws -> Bool { try await !context.catalog.awaitedSources().isEmpty }

    /// Nil if there are none.
    package func awaitedSources() async throws -> [AwaitedSource]? {
        guard let record = try await context.catalog.recovery(), !record.awaited.isEmpty else { return nil }
        let isReplaced = try await context.catalog.isReplaced(context.keys.headKey)
        let awaited = record.awaited.map { source in
            let store = context.stores[source.id]
            var awaited = AwaitedSource(
                store.map { RecoverySource($0.store) } ?? source,
                needsNetwork: !source.kind.isStore && (context.settings.isAlone || !context.settings.hasBroker),
                problem: sources.problems.value[source.id] ?? store?.status.cause?.message)
            if record.sources(.headless).contains(source) { awaited.note(.doubted) }
            if isReplaced { awaited.note(.replaced) }
            return awaited
        }
        return awaited.reached(through: try await context.catalog.networkRole().flatMap(sources.readRole.value))
    }

    /// A store under an earlier recovery phrase opens only with a key from the recovered history.
    /// - Returns: whether one has opened now.
    func openStoresOfEarlierPhrases() async -> Bool {
        let locked = context.stores.all.filter { $0.failure?.kind == .wrongKey }
        guard !locked.isEmpty else { return false }
        await context.stores.lookAgain.value()
        return locked.contains { context.stores[$0.id]?.attached != nil }
    }

    /// How many replicas on peers the lost machine's settings asked for, and a recovery did not find.
    func missingReplicas(in result: RecoverResult) async throws -> Int {
        let members = try await context.catalog.recovery()?.entries.count { $0.source.kind == .member } ?? 0
        guard !context.settings.isAlone, members > 0, let saved = try await savedSettings() else { return 0 }
        let wanted = min(members, saved.replicas - saved.stores.count { $0.role == .counted })
        return result.spread.missing(of: wanted)
    }

    /// A source that is there must not wait for a broker that is not.
    private func hearingContext() async -> OwnerContext {
        let context = await workContext()
        return context.with(context.policy.overLinks)
    }

    /// Whether a source could have something that the catalog lacks, even if its head is known.
    private func hasGaps() async throws -> Bool {
        if try await context.catalog.summary().chunksWithoutReplica > 0 { return true }
        if try await !context.catalog.unlearnt().isEmpty { return true }
        return try await !context.catalog.custody().isLearnt
    }

    private func run(_ recovery: Recover) async throws -> RecoverResult {
        do { return try await history.watching { try await recovery.run() } } catch RecoverError.replaced {
            try await context.noteReplacedPhrase()
            throw RecoverError.replaced
        }
    }

    private func tell(_ answers: SourceAnswers, of awaited: [RecoverySource], _ observer: Observer) async throws {
        let left = Set(try await context.catalog.awaitedSources().map(\.id))
        let count = Wording.count(try await context.catalog.snapshots().count, "snapshot")
        for source in awaited where answers.heard.contains(source.id) && !left.contains(source.id) {
            let isNewer = answers.hasNews && !answers.headless.contains(source.id)
            let news =
                isNewer
                ? "took the newest history, with \(count)" : "it has no newer backups under this recovery phrase"
            observer(.note(Note(.sourceHeard, subject: source.title, "has answered; \(news)")))
        }
    }

    /// The history may be older than the roster. Nobody can ask a member that is no longer on that.
    private func giveUpDeparted(_ observer: Observer) async throws {
        guard let roster = friends.roster, let record = try await context.catalog.recovery() else { return }
        let departed = DepartureRule.departed(
            among: record.entries.map(\.source), from: roster, role: try await context.catalog.networkRole(),
            ownNode: context.ownNode)
        let awaited = record.awaited.filter { departed.contains($0.id) }
        guard !awaited.isEmpty else { return }
        try await changeRecovery { $0.giveUp(departed) }
        for source in awaited {
            let text = "has left the network or was replaced, so the recovery does not wait for it"
            observer(.note(Note(.sourceGivenUp, subject: source.title, text)))
        }
    }

    private func recover(from heard: Set<NodeID>, _ observer: @escaping Observer) async throws {
        let members = heard.filter { $0 != RecoverySource.network.id && context.stores[$0] == nil }
        do {
            _ = try await recover(members: { members }, observer: observer)
        } catch {
            try Task.checkCancellation()
            let problem = explain(error).message
            sources.problems.update { for id in heard { $0[id] = problem } }
            throw error
        }
    }

    /// The one way in which sources become heard, so that none is before those that its history names are awaited.
    private func note(
        heard: Set<NodeID>, headless: Set<NodeID>, _ observer: Observer, edit: (inout RecoveryRecord) -> Void = { _ in }
    ) async throws {
        // A machine that only reads forks nothing, and follows whatever appears.
        let expected = context.settings.readsOnly ? [] : try await expectedSources(observer)
        let holding = try await context.holdingNodes()
        try await changeRecovery { record in
            record.expect(expected)
            record.hear(from: heard, headless: headless, holding: holding)
            edit(&record)
        }
        try await giveUpDeparted(observer)
    }

    /// Those that the history names, and configured stores that it may not know of yet.
    private func expectedSources(_ observer: Observer) async throws -> [RecoverySource] {
        let known = try await context.catalog.recovery()?.entries.map(\.source)
        // A store that was added after the recovery began cannot have a head.
        let configured = context.stores.all.map(\.store).filter { store in
            store.role != nil && known?.contains { $0.id == store.id } != false
        }
        let saved = try await savedSettings()?.stores ?? []
        var logged: [RecoverySource]?
        var forked: [RecoverySource] = []
        do {
            logged = try await NamedSources(context).logged()
            forked = try await NamedSources(context).ofOtherBranches()
        } catch is WireError {
            let text = "its list of disks, buckets and members cannot be read; going by the saved settings"
            observer(.note(Note(.recoveryGap, subject: "custody log", text)))
        }
        let named = if let logged { logged } else { try await unloggedSources(saved) + (known ?? []) }
        let expelled = try await context.catalog.expelledMembers(orProposed: true)
        let all = named + forked + (saved + configured).map(RecoverySource.init)
        return all.filter { $0.kind.isStore || $0.id != context.ownNode && expelled[$0.id] == nil }
    }

    /// The peers of a history that lists no sources. Without a store, it must have had some.
    private func unloggedSources(_ stores: [OwnStore]) async throws -> [RecoverySource] {
        let holders = try await NamedSources(context).admittedHolders()
        let hasStore = !stores.isEmpty || context.stores.all.contains { $0.store.role != nil }
        return holders.isEmpty && !hasStore ? [.network] : holders
    }

    private func savedSettings() async throws -> SourceWatch.SavedSettings? {
        try await context.catalog.savedSettings().flatMap(sources.readSettings.value)
    }

    private func changeRecovery(_ edit: (inout RecoveryRecord) -> Void) async throws {
        try await sources.saving.withLock {
            var record = try await context.catalog.recovery() ?? RecoveryRecord(at: context.time.now)
            edit(&record)
            try await context.keep(record)
        }
    }
}
