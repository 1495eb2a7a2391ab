import QuloudCore

/// What a place would have to take for a backup set, and whether it can.
package struct UploadForecast: Sendable, Equatable {
    /// With the members' redundancy.
    package var newBytes: Int64
    package var historyBytes: Int64
    package var freeBytes: Int64?
    /// nil if the place does not say how much space it has.
    package var fits: Bool?
    package var seconds: Double?

    /// - Parameters:
    ///   - new: what the next backup adds, for one copy; likewise `history`.
    ///   - context: with the settings of the set.
    package init(at place: CopyPlace, new: Int64, history: Int64, in context: OwnerContext) {
        let (table, settings) = (context.destinations.table, context.settings)
        var (factor, speed, limits) = (1.0, Double?.none, [Double?]())
        switch place {
        case .store(let id):
            let store = context.stores[id]
            freeBytes = store?.room.map { max($0, 0) }
            fits = freeBytes.map { new + history <= $0 }
            speed = table[id].paces.upload.speed
            if store?.store.kind.isOnThisMachine == false { limits = [context.limits.up.rate(), settings.up?.rate()] }
        case .members:
            factor = Double(settings.owedByPeers) / Double(settings.pieces?.needed ?? 1)
            let free = table.freeAtPeers
            if !free.isEmpty {
                freeBytes = Int64(min(free.reduce(0) { $0 + Double($1) }, 1e18))
                let isEnough = table.fitsAtPeers(
                    new + Int64(Double(history) * Double(settings.copies) / max(factor, 1)), with: settings)
                // Members that did not answer may have the rest, or not.
                fits = isEnough && free.count < settings.owedByPeers ? nil : isEnough
            }
            // They share this machine's uplink.
            speed = table.records.values.filter(\.kind.isPeer).compactMap(\.paces.upload.speed).max()
            limits = [context.limits.up.rate(), settings.up?.rate()]
        }
        newBytes = Int64(min(Double(new) * factor, 1e18))
        // What only stores had is not erasure-coded, so the members get it as full replicas.
        historyBytes = history * Int64(place == .members ? settings.copies : 1)
        let rate = ([speed] + limits).compactMap(\.self).min()
        if let rate, rate > 0 { seconds = Double(newBytes + historyBytes) / rate }
    }

    /// The stored bytes of some snapshots that each place lacks.
    /// - Returns: also whether all of them were counted before the uptime `end`, starting from the newest.
    package static func lacking(
        of snapshots: [Snapshot], at places: [CopyPlace], until end: Duration, in context: OwnerContext
    ) async throws -> (bytes: [CopyPlace: Int64], isComplete: Bool) {
        let context = context.with(context.policy.offline)
        var (chunks, isComplete) = (ChunkSet(), true)
        for (index, snapshot) in snapshots.reversed().enumerated() {
            guard index == 0 || context.time.uptime < end else {
                isComplete = false
                break
            }
            do {
                let own = try await SnapshotChunks(snapshot, in: context)
                chunks.formUnion(own.content.known)
                chunks.formUnion(own.manifest.known)
            } catch  where error is ChunkUnavailable || error is ManifestError {
                isComplete = false
            }
        }
        // The series' own tally has counted most stretches already.
        var tally = try await SnapshotTally.stored(for: Array(snapshots.suffix(1)), in: context).content
        tally.follow(chunks)
        try await tally.update(to: context.catalog.stretchVersions(), in: context.catalog)
        let census = tally.census(HolderStates(try await context.catalog.summary(), in: context).allOnline)
        return (Dictionary(uniqueKeysWithValues: places.map { ($0, $0.lacking(in: census)) }), isComplete)
    }
}
