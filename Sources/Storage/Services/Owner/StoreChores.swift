import QuloudCore
import QuloudHolder
import QuloudOwner
import QuloudRuntime
import QuloudSystem

/// Does the daily work on own stores, and extends their locks. What fails is recorded for status and retried after
/// growing pauses, while the rest goes on.
actor StoreChores {
    private struct Key: Hashable {
        let store: NodeID
        let chore: StoreChore
    }

    /// New settings, or a disk that was plugged in again, end the pause.
    private struct Retry {
        let uptime: Duration
        let site: StoreSite
        weak var holder: StoreHolder?
    }

    private var retries: [Key: Retry] = [:]
    /// Two trials at once would delete each other's test object.
    private let trial = AsyncLock()
    private static let day: Duration = .seconds(86_400)

    func runDaily(for owner: OwnerService, observer: @escaping Observer) async throws {
        let context = owner.context
        for store in context.stores.writable {
            let now = context.time.now
            let age = now.since(store.record.tendedAt ?? Timestamp(milliseconds: 0))
            let isDue = age < .zero || age >= (context.isQuietTime ? Self.day * 2 : Self.day / 2)
            let chores = StoreChore.daily(for: store.site.kind)
            var wanting = store.record.failures.map(\.chore)
            if store.holder?.context.watch.archival != nil { wanting.append(.sample) }
            for chore in chores where isDue || wanting.contains(chore) {
                try await attempt(chore, on: store, owner, observer)
            }
            let isStillThere = context.stores[store.id]?.attached === store.attached
            guard isDue, isStillThere else { continue }
            try await context.note(about: store.id) { $0.tendedAt = now }
            try await owner.noteGrowth(of: [store])
        }
    }

    /// Apart from the daily work, because a pass over a large bucket takes hours.
    func extendLocks(for owner: OwnerService) async throws {
        let context = owner.context
        for store in context.stores.writable {
            try await context.limitLockedUntil(of: store.store)
            let lock = Duration.seconds(store.site.lockSeconds)
            if LockRule.isDue(lockedUntil: store.record.lockedUntil, lockFor: lock, at: context.time.now) {
                try await attempt(.locks, on: store, owner) { _ in }
            } else {
                try await note(.locks, of: store, problem: nil, context)
            }
        }
    }

    private func attempt(
        _ chore: StoreChore, on store: KnownStore, _ owner: OwnerService, _ observer: @escaping Observer
    ) async throws {
        let (context, key) = (owner.context, Key(store: store.id, chore: chore))
        guard let holder = store.holder, context.stores[store.id]?.attached === holder else { return }
        if let retry = retries[key], retry.site == store.site, !store.site.isDisk || retry.holder === holder {
            guard context.time.uptime >= retry.uptime else { return }
        }
        var problem: String?
        do { try await perform(chore, on: store, holder, owner, observer) } catch {
            problem = Failure(ofStore: error).message
        }
        try Task.checkCancellation()
        // A disk may go at any time, and a store that has failed as a whole is reported as that.
        guard context.stores[store.id]?.attached === holder else { return }
        try await note(chore, of: store, problem: problem, context)
        retries[key] = context.stores[store.id]?.record.failures.of(chore).map {
            Retry(uptime: context.time.uptime + $0.pause, site: store.site, holder: holder)
        }
        guard let problem else { return }
        owner.logger.tell(
            .workFailed, "\(chore.title) failed in store \(store.store.name)",
            [.work: .string("checks of own stores"), .error: .string(problem)])
    }

    private func note(_ chore: StoreChore, of store: KnownStore, problem: String?, _ context: OwnerContext)
        async throws
    {
        guard problem != nil || store.record.failures.of(chore) != nil else { return }
        let now = context.time.now
        try await context.note(about: store.id) { $0.failures.note(chore, problem: problem, at: now) }
    }

    private func perform(
        _ chore: StoreChore, on store: KnownStore, _ holder: StoreHolder, _ owner: OwnerService,
        _ observer: @escaping Observer
    ) async throws {
        switch chore {
        case .listing: if let problem = try await owner.list(store) { throw Failure(.failed, problem) }
        case .head: try await owner.checkHead(of: store)
        case .deleting: try await holder.emptyTrash()
        case .rules: _ = try await learnTraits(of: store, holder, owner.context)
        case .sample:
            try await holder.context.requireUnarchived()
            try await StoreUpkeep.sample(store, owner, observer)
        case .locks: try await extendLocks(of: store, holder, owner.context)
        }
    }

    private func learnTraits(of store: KnownStore, _ holder: StoreHolder, _ context: OwnerContext)
        async throws -> BucketTraits
    {
        guard let bucket = holder.medium as? any BucketMedium else { return BucketTraits() }
        try await trial.lock()
        defer { trial.unlock() }
        let traits = try await bucket.traits()
        let now = context.time.now
        try await context.note(about: store.id) { ($0.traits, $0.triedAt) = (traits, now) }
        return traits
    }

    private func extendLocks(of store: KnownStore, _ holder: StoreHolder, _ context: OwnerContext) async throws {
        guard let bucket = holder.medium as? any BucketMedium else { return }
        // A service without Object Lock may take the request for an upload, and overwrite the object.
        if !store.record.traits.isLockProven {
            let traits = try await learnTraits(of: store, holder, context)
            guard traits.isLockProven else {
                throw Failure(.failed, "\(store.site.place) has not shown that it enforces Object Lock")
            }
        }
        let now = context.time.now
        let end = try await bucket.extendLocks()
        // With other settings, another holder may have written since.
        guard context.stores[store.id]?.attached === holder else { return }
        try await context.note(about: store.id) { ($0.lockedAt, $0.lockedUntil) = (now, end) }
        if LockRule.isDue(lockedUntil: end, lockFor: .seconds(store.site.lockSeconds), at: context.time.now) {
            throw Failure(.failed, "the new locks are already about to end; check the clock, or raise lock_for")
        }
    }
}

extension StoreChore {
    fileprivate static func daily(for kind: StoreKind) -> [StoreChore] {
        switch kind {
        case .disk: [.listing, .head, .deleting]
        case .bucket: [.listing, .head, .deleting, .rules, .sample]
        case .remote: [.listing, .head, .deleting, .sample]
        }
    }
}

extension KnownStore {
    fileprivate var site: StoreSite { store.site }
}
