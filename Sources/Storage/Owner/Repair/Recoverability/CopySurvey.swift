import QuloudCore
import Synchronization

/// The newest snapshot of a set that one place has whole.
package struct WholeCopy: Sendable {
    package let snapshot: Snapshot
    /// From the destinations that answer, or that are away no longer than is normal.
    package let isRestorable: Bool
    /// The same from another site, with the recovery phrase alone.
    package let isOffSite: Bool
    /// nil until all of its replicas have been counted.
    package let proofs: ProofCount?
}

/// What earlier surveys have counted, by set. With it, a survey of an unchanged catalog reads no chunk's row.
package final class CopyMemory: Sendable {
    fileprivate struct Counts {
        var tally: SnapshotTally
        var proofs = ProofTally()
    }

    /// A search among older snapshots, and what it was based on.
    fileprivate struct Search {
        let newest: SnapshotID
        let versions: [Int: Int]
        let found: SnapshotID?
        /// The uptime before which no change of the catalog is worth another search.
        let restsUntil: Duration
        let isComplete: Bool
    }

    fileprivate struct OfSet {
        var counts: [SnapshotID: Counts] = [:]
        var searches: [CopyPlace: Search] = [:]
    }

    fileprivate let sets = Mutex<[String: OfSet]>([:])

    package init() {}

    package func keep(only names: Set<String>) { sets.withLock { $0 = $0.filter { names.contains($0.key) } } }
}

/// Finds out from the catalog which snapshot of a set each place has. It never uses the network.
///
/// A place has a snapshot if it has a sound replica of every chunk, and a catalog head that lists the snapshot. The
/// newest listed one nearly always passes. If not, a few older ones are tried, so the answer may be older than the
/// truth but never newer.
package struct CopySurvey: Sendable {
    package struct Result: Sendable {
        package var copies: [CopyPlace: WholeCopy] = [:]
        /// The stored bytes of the newest snapshot that each place lacks; empty if its manifest cannot be read.
        package var lacking: [CopyPlace: Int64] = [:]
    }

    private let context: OwnerContext
    private let memory: CopyMemory
    private let holders: HolderStates
    private let heads: [NodeID: UInt64]
    private let newestHead: UInt64
    private let history: CopyCensus
    private let versions: [Int: Int]
    private let stamp: ProofTally.Stamp

    private static let proofTime: Duration = .milliseconds(200)
    private static let searchTime: Duration = .seconds(2)
    /// A search is followed by a pause of so many times its length.
    private static let rest = 50

    /// - Parameter gone: holders to treat as offline.
    package init(_ context: OwnerContext, memory: CopyMemory, without gone: Set<NodeID> = []) async throws {
        let summary = try await context.catalog.summary()
        var holders = HolderStates(summary, in: context)
        holders.offline.formUnion(gone)
        self.context = context.with(context.policy.offline)
        self.memory = memory
        self.holders = holders
        let atPeers = try await context.catalog.countingHeads().filter { holders.stores[$0.key] == nil }
        let atStores = try await context.headsAtStores().filter { context.stores[$0.key]?.record.emptiedAt == nil }
        heads = atPeers.merging(atStores) { $1 }
        newestHead = try await context.catalog.head()?.sequence ?? 0
        history = try await CopyCounter(self.context, holders: holders.allOnline).census(
            of: self.context.historyChunks())
        versions = try await context.catalog.stretchVersions()
        stamp = ProofTally.Stamp(summary, lastAudit: try await context.catalog.lastAudit())
    }

    /// - Parameter own: the snapshots of the set, oldest first.
    package func copies(of own: [Snapshot], set: String, at places: [CopyPlace]) async throws -> Result {
        guard let newest = own.last else { return Result() }
        var known = memory.sets.withLock { $0[set] } ?? CopyMemory.OfSet()
        var result = Result()
        let census = try await census(of: newest, &known)
        for place in places {
            result.lacking[place] = isEmptied(place) ? census?.values.reduce(0, +) : census.map(place.lacking)
            let listed = own.filter { !keepers(of: $0, at: place).isEmpty }
            let isNewest = listed.last?.id == newest.id && census?.keys.allSatisfy(place.supplies) == true
            guard let snapshot = isNewest ? newest : try await search(listed, at: place, &known) else { continue }
            result.copies[place] = try await copy(of: snapshot, at: place, &known)
        }
        let used = Set(result.copies.values.map(\.snapshot.id) + [newest.id])
        known.counts = known.counts.filter { used.contains($0.key) }
        memory.sets.withLock { [known] in $0[set] = known }
        return result
    }

    /// The catalog keeps the replicas of such a store, because it may be put back.
    private func isEmptied(_ place: CopyPlace) -> Bool {
        guard case .store(let id) = place else { return false }
        return context.stores[id]?.record.emptiedAt != nil
    }

    /// The nodes of a place whose catalog head lists the snapshot. Its number is never below that of the head that
    /// added it.
    private func keepers(of snapshot: Snapshot, at place: CopyPlace) -> [NodeID] {
        heads.filter { node, head in
            guard place.has(node, holders) else { return false }
            return head == newestHead ? history.keys.allSatisfy(place.supplies) : head >= snapshot.number
        }.map(\.key)
    }

    /// As if all holders were online; nil if the manifest cannot be read.
    private func census(of snapshot: Snapshot, _ known: inout CopyMemory.OfSet) async throws -> CopyCensus? {
        var counts: CopyMemory.Counts
        if let own = known.counts[snapshot.id] {
            counts = own
        } else {
            counts = CopyMemory.Counts(tally: try await SnapshotTally.stored(for: [snapshot], in: context))
            counts.proofs = known.counts.min { $0.key < $1.key }?.value.proofs ?? ProofTally()
        }
        do {
            try await counts.tally.count([snapshot], in: context)
        } catch  where error is ChunkUnavailable || error is ManifestError {
            return nil
        }
        known.counts[snapshot.id] = counts
        return counts.tally.census(holders.allOnline).whole
    }

    private func isWhole(_ snapshot: Snapshot, at place: CopyPlace, _ known: inout CopyMemory.OfSet) async throws
        -> Bool
    {
        try await census(of: snapshot, &known)?.keys.allSatisfy(place.supplies) == true
    }

    /// Steps back from the newest in growing strides, and then halves the gap to the first whole one.
    private func search(_ listed: [Snapshot], at place: CopyPlace, _ known: inout CopyMemory.OfSet) async throws
        -> Snapshot?
    {
        guard let newest = listed.last else { return nil }
        let (start, last) = (context.time.uptime, known.searches[place])
        var whole = listed.lastIndex { $0.id == last?.found } ?? -1
        if whole >= 0, try await !isWhole(listed[whole], at: place, &known) { whole = -1 }
        if let last, last.newest == newest.id, (whole >= 0) == (last.found != nil),
            last.isComplete && last.versions == versions || start < last.restsUntil
        {
            return whole < 0 ? nil : listed[whole]
        }
        var (broken, stride) = (listed.count, 1)
        while broken - whole > 1, broken == listed.count || context.time.uptime - start < Self.searchTime {
            let index = stride > 0 ? max(broken - stride, whole + 1) : (whole + broken) / 2
            if try await isWhole(listed[index], at: place, &known) {
                (whole, stride) = (index, 0)
            } else {
                (broken, stride) = (index, stride * 2)
            }
        }
        let now = context.time.uptime
        known.searches[place] = CopyMemory.Search(
            newest: newest.id, versions: versions, found: whole < 0 ? nil : listed[whole].id,
            restsUntil: now + (now - start) * Self.rest, isComplete: broken - whole <= 1)
        return whole < 0 ? nil : listed[whole]
    }

    private func copy(of snapshot: Snapshot, at place: CopyPlace, _ known: inout CopyMemory.OfSet) async throws
        -> WholeCopy?
    {
        guard var counts = known.counts[snapshot.id] else { return nil }
        let proofs = try await counts.proofs.update(
            counts.tally.chunks, to: versions, stamp, until: context.time.uptime + Self.proofTime, in: context)
        known.counts[snapshot.id] = counts
        let census = counts.tally.census(holders).whole.keys
        let online = Set(keepers(of: snapshot, at: place)).subtracting(holders.offline)
        let isRestorable = !online.isEmpty && census.allSatisfy(place.supplies)
        let elsewhere = online.subtracting(holders.atThisSite).subtracting(holders.onThisMachine)
        let isSpread = place != .members || census.allSatisfy { $0.onlineOffSite - $0.boundOffSite >= $0.needed }
        return WholeCopy(
            snapshot: snapshot, isRestorable: isRestorable, isOffSite: isRestorable && !elsewhere.isEmpty && isSpread,
            proofs: proofs?.filter { place.has($0.key, holders) }.values.reduce(into: ProofCount()) { $0.add($1) })
    }
}
