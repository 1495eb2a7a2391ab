import QuloudCore
import QuloudOwner
import QuloudRuntime

/// A recovery from all sources: it learns of them from the history, waits for them, and takes what they know.
extension OwnerService {
    /// Makes the catalog anew from the sources that are within reach, or adds what they know to one that awaits some.
    /// - Parameters: see `Recover`.
    package func recover(
        withoutList: Bool = false, withForgotten: Bool = false, members: @escaping @Sendable () -> Set<NodeID> = { [] },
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
            let result = try await history.watching { try await recovery.run() }
            if isContinued { try sources.onNewerHistory.value(before, result.snapshots) }
            try await noteRecovery(hearing: result.heard, observer)
            try await raiseRedundancy(afterLearning: context.catalog.allSnapshots())
            return result
        }
    }

    /// Asks the awaited sources that are within reach, and takes any newer history from them.
    package func hearSources(observer: @escaping Observer) async throws {
        guard try await awaitsSources() else { return }
        try await sources.hearing.withLock {
            let awaited = try await context.catalog.awaitedSources()
            let answers = try await SourceAnswers(asking: awaited, in: hearingContext())
            guard !answers.heard.isEmpty else { return }
            if try await hasGaps() || answers.hasNews {
                try await recover(from: answers.heard, observer)
            } else {
                try await changeRecovery { $0.hear(from: answers.heard) }
            }
            let left = try await context.catalog.awaitedSources()
            let count = Wording.count(try await context.catalog.snapshots().count, "snapshot")
            for source in awaited where answers.heard.contains(source.id) && !left.contains(source) {
                let news = answers.hasNews ? "took the newest history, with \(count)" : "it has no newer backups"
                observer(.note(Note(.sourceHeard, subject: source.title, "has answered; \(news)")))
            }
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
        let awaited = try await context.catalog.awaitedSources().map { source in
            let store = context.stores[source.id]
            return AwaitedSource(
                store.map { RecoverySource($0.store) } ?? source,
                needsNetwork: !source.kind.isStore && (context.settings.isAlone || !context.settings.hasBroker),
                problem: sources.problems.value[source.id] ?? store?.status.cause?.message)
        }
        guard !awaited.isEmpty else { return nil }
        return awaited.reached(through: try await context.catalog.networkRole().flatMap(sources.readRole.value))
    }

    /// Whether some of the newest backups lack data that an unsearched source may have. A drill would call it lost.
    func hasUncheckedBackups() async throws -> Bool {
        guard try await !context.unsearchedSources().isEmpty else { return false }
        return try await recoverability().backups.contains { $0.storedSpareHolders < 0 }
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

    private func noteRecovery(hearing heard: Set<NodeID>, _ observer: Observer) async throws {
        // A machine that only reads forks nothing, and follows whatever appears.
        let expected = context.settings.readsOnly ? [] : try await expectedSources(observer)
        try await changeRecovery { record in
            record.at = context.time.now
            record.expect(expected)
            record.hear(from: heard)
        }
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
        do { logged = try await NamedSources(context).logged() } catch is WireError {
            let text = "its list of disks, buckets and members cannot be read; going by the saved settings"
            observer(.note(Note(.recoveryGap, subject: "custody log", text)))
        }
        let named = if let logged { logged } else { try await unloggedSources(saved) + (known ?? []) }
        let expelled = try await context.catalog.expelledMembers(orProposed: true)
        let all = named + (saved + configured).map(RecoverySource.init)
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
