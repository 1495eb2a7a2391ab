import QuloudCore
import QuloudHolder
import Synchronization

/// The holder's view of a bucket: a circuit breaker that `BucketUpkeep` operates. While the bucket is unusable, every
/// call fails at once, so neither peers nor `quloud status` wait for timeouts.
final class BucketGate: MeteredStore {
    private struct State {
        var outage: BlobStoreError?
        /// Stops new chunks but not reads, as with a full bucket or a read-only key.
        var writeFailure: BlobStoreError?
        var alarm = Promise<Void>()
        /// Of work that the bucket refuses while it reads and writes, with the uptime at which each is tried again.
        var failures: [ChoreFailure] = []
        var retries: [StoreChore: Duration] = [:]
    }

    let budget: ReadBudget
    private let medium: any StoreMedium
    private let state: Mutex<State>
    private let time: any TimeSource

    init(_ medium: any StoreMedium, place: String, budget: ReadBudget, time: any TimeSource) {
        self.medium = medium
        self.budget = budget
        self.time = time
        state = Mutex(State(outage: BlobStoreError(.absent, "still connecting to \(place)")))
    }

    func set(outage: BlobStoreError?) {
        state.withLock { state in
            state.outage = outage
            // An outage explains them.
            if outage != nil { (state.failures, state.retries) = ([], [:]) }
        }
    }

    var failures: [ChoreFailure] { state.withLock { $0.failures } }

    var writeFailure: BlobStoreError? {
        get { state.withLock { $0.writeFailure } }
        set { state.withLock { $0.writeFailure = newValue } }
    }

    var isReadable: Bool { state.withLock { $0.outage == nil } }

    /// A promise that the next failed call fulfils.
    func nextFailure() -> Promise<Void> {
        let alarm = Promise<Void>()
        state.withLock { $0.alarm = alarm }
        return alarm
    }

    func using<Value>(
        toWrite isWrite: Bool = false, _ body: (any BlobStore) async throws -> Value
    ) async throws(BlobStoreError) -> Value {
        if let outage = state.withLock(\.outage) { throw outage }
        do {
            return try await body(medium.blobs)
        } catch {
            let failure = error as? BlobStoreError ?? BlobStoreError(.absent, ConfiguredBucket.explain(error))
            // An archived pack says nothing about the bucket.
            guard !Task.isCancelled, !failure.isArchived || failure.kind == .absent else { throw failure }
            if isWrite { writeFailure = BlobStoreError(failure.kind == .full ? .full : .absent, failure.description) }
            state.withLock { $0.alarm }.fulfil(.success(()))
            throw failure
        }
    }

    /// After a failure, fails at once for a growing time.
    private func doing<Value>(
        _ chore: StoreChore, _ body: (any BlobStore) async throws -> Value
    ) async throws(BlobStoreError) -> Value {
        let (failure, retry) = state.withLock { ($0.failures.of(chore), $0.retries[chore]) }
        if let failure, let retry, time.uptime < retry { throw BlobStoreError(.absent, failure.problem) }
        do {
            let value = try await using(body)
            note(chore, problem: nil)
            return value
        } catch {
            if !Task.isCancelled, isReadable { note(chore, problem: error.description) }
            throw error
        }
    }

    private func note(_ chore: StoreChore, problem: String?) {
        state.withLock { state in
            state.failures.note(chore, problem: problem, at: time.now)
            state.retries[chore] = state.failures.of(chore).map { time.uptime + $0.pause }
        }
    }

    func room() throws(BlobStoreError) -> DiskRoom {
        if let failure = state.withLock({ $0.outage ?? $0.writeFailure }) { throw failure }
        return DiskRoom(freeBytes: 1 << 61, totalBytes: 1 << 61)
    }

    var appends: Bool { false }

    func batch(into pack: PackID, isNew: Bool) -> any BlobBatch {
        Batch(base: medium.blobs.batch(into: pack, isNew: isNew), gate: self)
    }

    /// Only the commit sends a request.
    private struct Batch: BlobBatch {
        let base: any BlobBatch
        let gate: BucketGate

        func write(_ bytes: ArraySlice<UInt8>, at offset: Int64) async throws(BlobStoreError) {
            try await base.write(bytes, at: offset)
        }

        func commit() async throws(BlobStoreError) {
            try await gate.using(toWrite: true) { _ in try await base.commit() }
        }
    }

    func read(_ count: Int, at place: BlobPlace) async throws(BlobStoreError) -> [UInt8]? {
        try await using { try await $0.read(count, at: place) }
    }

    func size(of pack: PackID) async throws(BlobStoreError) -> Int64? {
        try await using { try await $0.size(of: pack) }
    }

    func punch(_ holes: [Range<Int64>], in pack: PackID) -> Bool { false }

    func remove(_ packs: [PackID]) async throws(BlobStoreError) {
        try await doing(.deleting) { try await $0.remove(packs) }
    }

    func quarantine(_ pack: PackID) async throws(BlobStoreError) { try await using { try await $0.quarantine(pack) } }

    func listing(after pack: PackID?, limit: Int) async throws(BlobStoreError) -> [ListedPack] {
        try await doing(.listing) { try await $0.listing(after: pack, limit: limit) }
    }

    func packs(after pack: PackID?, limit: Int) async throws(BlobStoreError) -> [PackID] {
        try await doing(.listing) { try await $0.packs(after: pack, limit: limit) }
    }
}
