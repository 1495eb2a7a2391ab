import QuloudCore
import QuloudOwner

extension RestoreRequest {
    /// After a restore in place: lets the set's schedule run again, or records what it still waits for.
    /// - Parameter isWhole: all of the snapshot was selected.
    func updateHold(
        after done: RestoreProgress, of chosen: SnapshotChoice, isWhole: Bool, in node: NodeServices
    ) async throws {
        let (snapshot, set) = (chosen.snapshot, chosen.snapshot.series.key)
        guard let hold = node.restoreHold, let waiting = try hold.remainders()[set] else { return }
        // A newer snapshot may also have arrived during this restore.
        let unrestored = try hold.unrestored(among: await node.owner().context.catalog.snapshots())
        guard !unrestored.contains(where: { $0.series == snapshot.series && $0.id != snapshot.id }) else { return }
        if isWhole {
            guard done.problems > 0 else { return try hold.release(set) }
            return try hold.record(await remainder(after: done, of: snapshot, on: node.owner().tree), of: set)
        }
        guard done.problems == 0, let waiting else { return }
        guard let rest = waiting.without(chosen.paths.map(snapshot.base.appending)) else {
            return try hold.release(set)
        }
        try hold.record(rest, of: set)
    }

    private func remainder(after done: RestoreProgress, of snapshot: Snapshot, on tree: any SourceTree) async
        -> RestoreRemainder
    {
        let paths = done.failures.map { snapshot.base + [UInt8(ascii: "/")] + $0.path }
        var isTaken = done.kept > 0
        for path in paths where !isTaken {
            isTaken = (try? await tree.entry(at: path)).map { $0.kind != .directory } ?? false
        }
        // Root also has to give the entries that are not as saved their owners, and those are not named.
        let isListed = paths.count < RestoreProgress.failuresMax && !(done.wasDenied && done.incomplete > 0)
        return RestoreRemainder(
            snapshot: snapshot.id.description, count: done.problems, paths: paths.map { RawText(bytes: $0) },
            isListed: isListed && !paths.isEmpty, reason: done.failures.first?.reason.plain(sizeMax: 255) ?? "",
            needsRoot: done.wasDenied, needsOverwrite: isTaken, mapsOwners: mapsOwners == true)
    }
}
