import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudSystem

/// What the owner does by itself: audits when replicas are due, a daily sample, healing, renewing leases, releasing what was pruned,
/// looking around. Each kind of work goes on by itself, whatever the others do.
package actor OwnerSchedule {
    package struct Plan: Sendable {
        package var audits = true
        /// Replicas challenged once a day, whether they are due or not.
        package var samplePerDay = 0
        package var heals = true
        /// How long after the start peers may still be reconnecting, because this node's broker started with it.
        package var reconnectTime = Duration.zero
        package init() {}
    }

    private let current: Latest<OwnerService>
    private let operations: OperationTable
    private nonisolated var owner: OwnerService { current.value }
    private var plan: Plan { owner.plan }
    private var context: OwnerContext { owner.context }
    private nonisolated var logger: Logger { owner.logger }
    private var holdersAtLastHeal: Set<NodeID> = []
    private var nextHeal: Duration = .zero
    private var nextSample: Duration
    private var nextDueAudit: Duration = .zero
    private var prunedAt: Timestamp?
    private var hasPublishedHead = false
    private let stores = StoreUpkeep()
    private let chores = StoreChores()
    /// Work that was cancelled, by its name, with the uptime at which it may start again.
    private var postponed: [String: Duration] = [:]
    /// Backups by schedule begin up to this much later, so that nodes of one configuration do not all begin at once.
    private let delay: Duration

    private static let tick: Duration = .seconds(5)
    private static let hour: Duration = .seconds(3600)

    /// The sets whose schedules wait, given all snapshots.
    private let heldSets: @Sendable ([Snapshot]) throws -> Set<String>

    package init(_ owner: OwnerService) {
        self.init(following: Latest(owner), operations: OperationTable(owner.context.time))
    }

    /// - Parameter current: changes with the configuration.
    package init(
        following current: Latest<OwnerService>, operations: OperationTable,
        heldSets: @escaping @Sendable ([Snapshot]) throws -> Set<String> = { _ in [] }
    ) {
        let owner = current.value
        self.heldSets = heldSets
        self.current = current
        self.operations = operations
        nextSample = owner.context.time.uptime + Self.hour * owner.context.entropy.unit()
        delay = .seconds(120) * owner.context.entropy.unit()
    }

    /// Runs until cancelled.
    package func run() async {
        if context.settings.readsOnly {
            return await repeating("looking for new snapshots", "the check for new snapshots", every: RollCall.every) {
                try await self.owner.follow(observer: self.observer)
            }
        }
        var once = RetryRule()
        await attempt("comparing of the history", "the comparison with the holders' catalog head", &once) {
            try await self.owner.compareHistory()
        }
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await self.keepAlive() }
            group.addTask { await self.hearSources() }
            group.addTask { await self.owner.runInterruptedCommands() }
            group.addTask { await self.workWhileFree() }
            group.addTask { await self.owner.background.extendPauses(to: self.operations) }
        }
    }

    /// Ends once a recovery has heard from all of its sources.
    private func hearSources() async {
        var rule = RetryRule()
        while !Task.isCancelled, (try? await owner.awaitsSources()) != false {
            await attempt("hearing of sources", "the recovery from a further source", &rule) {
                try await self.owner.hearSources(observer: self.observer)
            }
            try? await context.time.sleep(for: rule.pause(usual: Self.tick))
        }
    }

    /// What takes little, and what copies at other nodes live on: it goes on although the background is held, however long.
    private func keepAlive() async {
        let tasks: [PeriodicTask] = [
            PeriodicTask("looking around", title: "the check for online holders", every: RollCall.every) { _ in
                _ = try await self.owner.lookAround(isRoutine: true)
            },
            PeriodicTask("renewal of leases", title: "lease renewal", after: .seconds(60), every: Self.hour) { _ in
                _ = try await self.owner.renewLeases(isRoutine: true)
            },
            PeriodicTask(
                "releasing of chunks", title: "the release of pruned chunks", after: .seconds(90), every: Self.hour
            ) { _ in _ = try await self.owner.release(isRoutine: true) },
            PeriodicTask(
                "publishing of the head", title: "the upload of the catalog head", after: .seconds(60), every: Self.hour
            ) { _ in try await self.publishHead() },
            PeriodicTask(
                "asking of witnesses", title: "the check with witnesses", after: .seconds(75), every: .seconds(60)
            ) { _ in try await self.owner.askWitnesses() },
        ]
        await withTaskGroup(of: Void.self) { group in
            for task in tasks { group.addTask { await self.run(task) } }
            await current.follow { owner in
                await owner.extensions.running.follow { await self.run($0.flatMap { $0.periodicTasks(of: owner) }) }
            }
        }
    }

    private func publishHead() async throws {
        try await owner.publishHead(isRoutine: hasPublishedHead)
        hasPublishedHead = true
    }

    private func run(_ tasks: [PeriodicTask]) async {
        await withTaskGroup(of: Void.self) { group in
            for task in tasks { group.addTask { await self.run(task) } }
        }
    }

    private func run(_ task: PeriodicTask) async {
        if task.delay > .zero { try? await context.time.sleep(for: task.delay) }
        await repeating(task.name, task.title, every: task.interval) { try await task.work(observer) }
    }

    /// Does nothing while the background is held: what is under way is broken off, and goes on from there later.
    private func workWhileFree() async {
        while !Task.isCancelled {
            while await owner.background.isHeld(), !Task.isCancelled { try? await context.time.sleep(for: Self.tick) }
            await withTaskGroup(of: Void.self) { group in
                group.addTask { await self.work() }
                group.addTask {
                    while await !self.owner.background.isHeld(), !Task.isCancelled {
                        try? await self.context.time.sleep(for: Self.tick)
                    }
                }
                await group.next()
                group.cancelAll()
            }
        }
    }

    private func work() async {
        let tasks: [PeriodicTask] = [
            PeriodicTask("scheduled audit", title: "a scheduled audit", every: Self.tick) { _ in
                try await self.auditDue()
            },
            PeriodicTask("scheduled healing", title: "a scheduled repair", every: Self.tick) { _ in
                try await self.heal()
            },
            PeriodicTask("skipped backups", title: "the record of skipped backups", every: .seconds(60)) { _ in
                try await self.owner.recordSkippedRuns()
            },
            PeriodicTask("following of sets", title: "the update of a set's snapshots", every: Self.tick) {
                guard !self.owner.context.hasNowhereToStore, try await !self.owner.awaitsSources() else { return }
                try await self.owner.followSets(observer: $0)
            },
            PeriodicTask("filling of own stores", title: "the update of own stores", every: Self.tick) { _ in
                guard try await self.stores.isCatchUpDue(for: self.owner) else { return }
                _ = try await self.perform("heal") { try await $0.catchUpStores(observer: self.observer) }
            },
            PeriodicTask(
                "checks of own stores", title: "the check of own stores", after: Self.tick, every: .seconds(60)
            ) {
                try await self.chores.runDaily(for: self.owner, observer: $0)
            },
            PeriodicTask("extension of locks", title: "the extension of locks", after: Self.tick, every: .seconds(60)) {
                _ in
                try await self.chores.extendLocks(for: self.owner)
            },
            PeriodicTask("drills", title: "a scheduled drill", after: .seconds(600), every: Self.hour) { _ in
                try await self.drill()
            },
            PeriodicTask("rehearsals", title: "a scheduled rehearsal", after: Self.hour / 4, every: Self.hour / 6) {
                observer in
                // Until then, nobody knows which head a rehearsal should find.
                guard try await !self.owner.awaitsSources() else { return }
                for target in try await self.owner.dueRehearsals() {
                    _ = try await self.perform("rehearse") {
                        try await $0.rehearse(target, observer: observer)
                    }
                }
            },
            PeriodicTask("pruning", title: "a scheduled prune", every: Self.hour) { _ in try await self.prune() },
            PeriodicTask("moving to new keys", title: "re-encryption", after: .seconds(120), every: Self.hour) { _ in
                try await self.reseal()
            },
            PeriodicTask(
                "writing of the custody log", title: "the update of the custody log", after: .seconds(180),
                every: Self.hour / 4
            ) { _ in
                if !self.owner.context.hasNowhereToStore { try await self.owner.writeCustody(olderThan: Self.hour) }
            },
        ]
        await withTaskGroup(of: Void.self) { group in
            for task in tasks { group.addTask { await self.run(task) } }
            group.addTask { await self.backUpBySchedule() }
        }
    }

    /// - Parameters:
    ///   - what: the `work` field of the event that reports a failure, which programs may compare.
    ///   - title: what the sentence of that event calls the work.
    private func repeating(_ what: String, _ title: String, every pause: Duration, _ work: () async throws -> Void)
        async
    {
        var rule = RetryRule()
        while !Task.isCancelled {
            await attempt(what, title, &rule, work)
            // Everything begins with the daily hour, so that the disks can sleep again early.
            let untilHour = context.settings.dailyHour.map { $0.time(untilNextAfter: context.time.now) + Self.tick }
            try? await context.time.sleep(for: min(rule.pause(usual: pause), untilHour ?? DailyHour.day * 400))
        }
    }

    private func attempt(_ what: String, _ title: String, _ rule: inout RetryRule, _ work: () async throws -> Void)
        async
    {
        do {
            try await work()
            rule.succeeded()
        } catch let error as HistoryError where error.isAwaiting {
            // Status has a finding for each source, and the work is tried again at its usual time.
        } catch {
            let text = owner.explain(error).message
            guard !Task.isCancelled, rule.failed(text, at: context.time.uptime) else { return }
            logger.tell(.workFailed, "\(title) failed", [.work: .string(what), .error: .string(text)])
        }
    }

    /// Runs work as an operation that can be paused and cancelled. nil if it was cancelled, now or in the last hour.
    private func perform<Value: Sendable>(
        _ name: String, of subject: String = "", _ work: @escaping @Sendable (OwnerService) async throws -> Value
    ) async throws -> Value? {
        guard context.time.uptime >= postponed[name] ?? .zero else { return nil }
        do {
            return try await operations.run(RunningOperation(name, of: subject, from: .schedule, canPause: true)) {
                try await work(self.owner)
            }
        } catch  where error as? Failure == .cancelled {
            postponed[name] = context.time.uptime + Self.hour
            return nil
        }
    }

    /// One after the other, except that a long or paused backup lets the next one go ahead.
    private func backUpBySchedule() async {
        let started = Latest<Set<String>>([])
        await withDiscardingTaskGroup { group in
            await repeating("scheduled backups", "the backup scheduler", every: Self.tick) {
                while let set = try await dueSet(besides: started.value) {
                    started.update { $0.insert(set.name) }
                    group.addTask {
                        await self.backUp(set)
                        started.update { $0.remove(set.name) }
                    }
                    // An `after` command may have a service to start again, which should not wait for other sets.
                    let end = context.time.uptime + (set.after.isEmpty ? .seconds(30) : .seconds(600))
                    while started.value.contains(set.name), !isPaused(set.name), context.time.uptime < end {
                        try await context.time.limit(Self.tick) { try await started.wait { !$0.contains(set.name) } }
                    }
                }
            }
        }
    }

    private func isPaused(_ set: String) -> Bool {
        operations.all.contains { $0.name == "backup" && $0.subject == set && $0.isPaused }
    }

    /// What was missed while the machine slept is made up for once.
    private func dueSet(besides started: Set<String>) async throws -> BackupSet? {
        try Task.checkCancellation()
        let sets = owner.sets
        let candidates = sets.all.filter { !context.hasNowhereToStore($0.reach) || owner.mayBringDisk($0) }
        guard !candidates.isEmpty, try await !owner.awaitsSources() else { return nil }
        let snapshots = try await context.catalog.snapshots()
        let held = try heldSets(snapshots).union(started)
        let now = context.time.now
        return candidates.first { set in
            guard held.isDisjoint(with: set.formerNames + [set.name]), !isPaused(set.name), !sets.isRunning(set),
                let next = sets.next(set, among: snapshots, now: now)
            else { return false }
            let isFirst = !snapshots.contains(where: set.owns)
            return next.advanced(by: isFirst ? .zero : delay) <= now
        }
    }

    /// A failure has been logged, and the set's record decides when it is tried again.
    private func backUp(_ set: BackupSet) async {
        try? await operations.run(RunningOperation("backup", of: set.name, from: .schedule, canPause: true)) {
            let owner = self.owner
            guard let set = owner.sets.current(set) else { return }
            _ = try await owner.backUp(set, forcesReading: false, label: "") { event in
                guard case .note(let note) = event, let event = note.event else { return }
                owner.logger.noting(Note(event, subject: note.subject, note.text))
            }
        }
    }

    /// In good time, so that one that fails can be done again.
    private func drill() async throws {
        guard context.settings.drillWithin > .zero, !context.hasNowhereToStore else { return }
        let last = Dictionary(
            try await context.catalog.drills().map { ($0.set, $0.failed == 0 ? $0.finishedAt : nil) },
            uniquingKeysWith: { $1 })
        let unfinished = try await owner.failedChecks().filter { $0.check == .drill }.map(\.set)
        guard try await !owner.hasUncheckedBackups() else { return }
        var failure: (any Error)?
        for snapshot in try await owner.newestOfEachSet() {
            if let at = last[snapshot.notes.set].flatMap(\.self), !unfinished.contains(snapshot.notes.set),
                at.isWithin(context.settings.drillWithin * (context.isQuietTime ? 0.75 : 0.5), before: context.time.now)
            {
                continue
            }
            guard try await !owner.needsDisk(for: snapshot) else { continue }
            do {
                _ = try await perform("drill", of: snapshot.notes.set) {
                    try await $0.drill(snapshot, files: OwnerService.filesPerDrill, observer: self.observer)
                }
            } catch {
                // The other sets still get their drills.
                try Task.checkCancellation()
                failure = failure ?? error
            }
        }
        try await owner.announce(.setsDrilled(observer))
        if let failure { throw failure }
    }

    /// Once a day, where rules forget snapshots.
    private func prune() async throws {
        guard owner.sets.all.contains(where: { !$0.keep.isEmpty }) else { return }
        let now = context.time.now
        prunedAt = prunedAt?.ifPast(at: now)
        if let prunedAt, now.since(prunedAt) < Self.hour * 24 { return }
        let newest = try await context.catalog.forgotten().map(\.at).max()
        guard let newest, newest > prunedAt ?? Timestamp(milliseconds: .min) else { return }
        let result = try await perform("prune") { try await $0.prune(isDry: false, observer: self.observer) }
        if result != nil { prunedAt = now }
    }

    private func auditDue() async throws {
        guard plan.audits else { return }
        let now = context.time.uptime
        if plan.samplePerDay > 0, now >= nextSample {
            nextSample = now + (context.settings.dailyHour?.time(untilNextAfter: context.time.now) ?? DailyHour.day)
            try await audit(.sample(plan.samplePerDay))
        }
        guard now >= nextDueAudit else { return }
        while try await Audit.isDue(context) {
            try Task.checkCancellation()
            guard try await audit(.due) > 0 else { return }
        }
    }

    /// Returns how many replicas were challenged.
    @discardableResult
    private func audit(_ scope: Audit.Scope) async throws -> Int {
        let result = try await perform("audit") { try await $0.audit(scope, observer: self.observer) }
        guard let result else { return 0 }
        // Replicas at a holder that cannot be asked stay due, and would start an audit at every tick.
        if !result.unasked.isEmpty, result.challenged == 0, result.provenBytes == 0 {
            nextDueAudit = context.time.uptime + RetryRule.longestPause
        }
        return result.challenged + result.released
    }

    /// Heals when something is below its quorum: at once when holders came or went, else every ten minutes.
    private func heal() async throws {
        guard plan.heals, !context.settings.isAlone, try await !owner.awaitsSources() else { return }
        try await owner.raiseRedundancy(isRoutine: true)
        let isBelow = try await !context.catalog.chunksBelowQuorum(after: nil, limit: 1).isEmpty
        let isLogLearnt = try await context.catalog.custody().isLearnt
        let isWhole = try await context.catalog.unlearnt().isEmpty && isLogLearnt
        let isSiteOnly = try await owner.needsOffSiteCopies()
        let moves = try await owner.hasCopiesToMove() || isSiteOnly
        guard isBelow || !isWhole || moves else { return }
        let holders = try await Discovery(context).usualTakers()
        let now = context.time.uptime
        guard !holders.isEmpty || moves, holders != holdersAtLastHeal || now >= nextHeal else { return }
        holdersAtLastHeal = holders
        nextHeal = now + .seconds(600)
        guard let result = try await perform("heal", { try await $0.heal(isRoutine: true, observer: self.observer) })
        else { return }
        if result.stillBelow == 0, result.unrecoverable.isEmpty, !moves { holdersAtLastHeal = [] }
    }

    /// Goes on with moves that were interrupted.
    private func reseal() async throws {
        guard !context.hasNowhereToStore else { return }
        for epoch in try await context.vaults.all().epochs where epoch.takesEarlier {
            _ = try await perform("reseal") { try await $0.reseal(epoch.name, observer: self.observer) }
        }
    }

    private nonisolated var observer: Observer {
        { [logger] activity in if case .note(let note) = activity { logger.noting(note) } }
    }
}
