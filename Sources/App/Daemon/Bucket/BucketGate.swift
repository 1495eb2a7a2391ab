import QuloudCore
import QuloudHolder
import QuloudS3
import Synchronization

/// The holder's view of a bucket: a circuit breaker that `BucketUpkeep` operates. While the bucket is unusable, every
/// call fails at once, so neither peers nor `quloud status` wait for timeouts.
final class BucketGate: MeteredStore {
    private struct State {
        var store: Result<BucketBlobStore, BlobStoreError>
        /// Stops new chunks but not reads, as with a full bucket or a read-only key.
        var writeFailure: BlobStoreError?
        var alarm = Promise<Void>()
    }

    let budget: ReadBudget
    private let state: Mutex<State>

    init(place: String, budget: ReadBudget) {
        self.budget = budget
        state = Mutex(State(store: .failure(BlobStoreError(.absent, "still connecting to \(place)"))))
    }

    func set(_ store: Result<BucketBlobStore, BlobStoreError>) { state.withLock { $0.store = store } }

    var writeFailure: BlobStoreError? {
        get { state.withLock { $0.writeFailure } }
        set { state.withLock { $0.writeFailure = newValue } }
    }

    var isReadable: Bool { state.withLock { (try? $0.store.get()) != nil } }

    /// A promise that the next failed call fulfils.
    func nextFailure() -> Promise<Void> {
        let alarm = Promise<Void>()
        state.withLock { $0.alarm = alarm }
        return alarm
    }

    func using<Value>(
        toWrite isWrite: Bool = false, _ body: (BucketBlobStore) async throws -> Value
    ) async throws(BlobStoreError) -> Value {
        let store = try state.withLock { $0.store }.get()
        do {
            return try await body(store)
        } catch {
            let failure = error as? BlobStoreError ?? BlobStoreError(.absent, ConfiguredBucket.explain(error))
            guard !Task.isCancelled else { throw failure }
            if isWrite { writeFailure = BlobStoreError(.absent, failure.description) }
            state.withLock { $0.alarm }.fulfil(.success(()))
            throw failure
        }
    }

    func room() throws(BlobStoreError) -> DiskRoom {
        _ = try state.withLock { $0.store }.get()
        if let writeFailure { throw writeFailure }
        return BucketBlobStore.unlimited
    }

    var appends: Bool { false }

    func batch(into pack: PackID, isNew: Bool) -> any BlobBatch {
        BucketBatch(isNew: isNew) { bytes throws(BlobStoreError) in
            try await self.using(toWrite: true) { try await $0.write(bytes, as: pack) }
        }
    }

    func read(_ count: Int, at place: BlobPlace) async throws(BlobStoreError) -> [UInt8]? {
        try await using { try await $0.read(count, at: place) }
    }

    func size(of pack: PackID) async throws(BlobStoreError) -> Int64? {
        try await using { try await $0.size(of: pack) }
    }

    func punch(_ holes: [Range<Int64>], in pack: PackID) -> Bool { false }

    func remove(_ packs: [PackID]) async throws(BlobStoreError) { try await using { try await $0.remove(packs) } }

    func quarantine(_ pack: PackID) async throws(BlobStoreError) { try await using { try await $0.quarantine(pack) } }

    func packs(after pack: PackID?, limit: Int) async throws(BlobStoreError) -> [PackID] {
        try await using { try await $0.packs(after: pack, limit: limit) }
    }
}
