import QuloudCore
import QuloudOwner
import QuloudRuntime

/// Decides when own stores catch up, and how much of a bucket is read back.
actor StoreUpkeep {
    /// The holders that the last attempt had. With another one, more may be within reach.
    private var lastHolders: [any AttachedStore] = []
    private var nextAttempt = Duration.zero
    private var backoff = Backoff(.seconds(20), upTo: .seconds(600))

    /// Whether stores are behind, and it is time to try.
    func isCatchUpDue(for owner: OwnerService) async throws -> Bool {
        let context = owner.context
        let stores = context.stores.writable
        guard !stores.isEmpty else { return false }
        // Read first, so that a snapshot which is made meanwhile does not pass for one that the stores have.
        let snapshots = stores.contains { $0.record.currentAt == nil } ? try await context.catalog.snapshots() : []
        let current = try await owner.currentStores()
        let ahead = try await owner.storesAhead().map(\.id)
        // Only in memory, so that the disks may sleep. It is saved when the store goes.
        for store in stores where current.contains(store.id) && !ahead.contains(store.id) {
            let hasSnapshot = !snapshots.going(to: store.id).isEmpty
            context.stores.change(store.id) { $0.record.noteCaughtUp(at: context.time.now, hasSnapshot: hasSnapshot) }
        }
        let holders = context.stores.attached.compactMap(\.attached)
        let hasNew = holders.contains { new in !lastHolders.contains { $0 === new } }
        lastHolders = holders
        let isBehind = stores.contains { !current.contains($0.id) || $0.status.writability.value != .writable }
        if !isBehind { backoff.reset() }
        // A running backup fills the stores itself.
        let isBusy = owner.board.work.contains { $0.kind == .backup }
        let isDue = isBehind && !isBusy && context.time.uptime >= nextAttempt
        guard isDue || hasNew && (isBehind || stores.contains { $0.record.outOfReach > 0 }) else { return false }
        nextAttempt = context.time.uptime + backoff.next()
        return true
    }

    /// Reads back as much of a bucket as its allowance leaves.
    static func sample(_ known: KnownStore, _ owner: OwnerService, _ observer: @escaping Observer) async throws {
        let context = owner.context
        let stored = try await context.catalog.summary().stores.first { $0.holder.node.id == known.id }
        var sample = SampleRule.current(known.record.sample, at: context.time.now)
        var left = SampleRule.allowance(
            sample, percent: known.store.samplePercent, of: stored?.holder.sealedBytes ?? 0, at: context.time.now)
        while left > 0 {
            let due = try await context.catalog.replicasDue(by: Timestamp(milliseconds: .max), on: known.id, limit: 256)
            let chunks = try await context.catalog.chunks(due.map(\.chunk))
            let sizes = due.map { Int64(StoredBlob.size(forSealed: chunks[$0.chunk]?.sealedSize ?? 0)) }
            let count = SampleRule.count(of: sizes, within: left)
            guard count > 0 else { break }
            let bytes = sizes.prefix(count).reduce(0, +)
            left -= bytes
            sample.bytes += bytes
            // Counted first: a download is billed even if the node stops before its end.
            try await context.note(about: known.id) { [sample] in $0.sample = sample }
            let result = try await owner.audit(.stored(Array(due.prefix(count))), observer: observer)
            sample.chunks += result.valid
            guard result.valid == due.count else { break }
        }
        try await context.note(about: known.id) { [sample] in $0.sample = sample }
    }
}

/// How much of a bucket its checks may download: pure.
package enum SampleRule {
    package static let period: Duration = .seconds(31 * 86_400)

    package static func current(_ sample: StoreRecord.Sample, at now: Timestamp) -> StoreRecord.Sample {
        (Duration.zero..<period).contains(now.since(sample.since)) ? sample : StoreRecord.Sample(since: now)
    }

    /// The bytes that may be read now. A period's share is spread evenly over its days.
    package static func allowance(_ sample: StoreRecord.Sample, percent: Int, of stored: Int64, at now: Timestamp)
        -> Int64
    {
        let elapsed = min(1, (now.since(sample.since) + .seconds(86_400)) / period)
        return Int64(Double(stored) * Double(percent) / 100 * elapsed) - sample.bytes
    }

    /// How many of the first fit.
    package static func count(of sizes: [Int64], within bytes: Int64) -> Int {
        var left = bytes
        return sizes.prefix {
            left -= $0
            return left >= 0
        }.count
    }
}
