import QuloudCore
import QuloudOwner

/// One snapshot of a restore, as a preview walks it.
struct RestorePart {
    let choice: SnapshotChoice
    /// With `--all`: the set or the folders, and the newer snapshots that cover them too.
    var name = ""
    var overlap: Overlap?

    /// Hands over each entry that the restore would look at.
    func walk(
        _ selection: RestoreSelection, in browser: SnapshotBrowser, _ take: (SnapshotEntry) async throws -> Void
    ) async throws {
        try await selection.walk(choice, in: browser) { entry in
            if await overlap?.supersedes(entry.path, isFolder: entry.kind == .directory) == true { return }
            try await take(entry)
        }
    }
}

extension RestoreRequest {
    /// Each snapshot that it restores, the newest first.
    func parts(of owner: OwnerService) async throws -> [RestorePart] {
        guard all == true else {
            if let known = try? await choose(of: owner) { return [RestorePart(choice: known)] }
            // In a catalog that fell back, a snapshot that is missing may well exist.
            try await owner.compareHistory(forReading: true)
            return [RestorePart(choice: try await choose(of: owner))]
        }
        let steps = RestorePlan.everything(in: try await owner.context.catalog.allSnapshots())
        guard !steps.isEmpty else { throw SnapshotChoice.noSnapshots }
        return steps.enumerated().map { index, step in
            RestorePart(
                // One warning of an outdated catalog is enough.
                choice: SnapshotChoice(snapshot: step.snapshot, paths: step.paths, isLatest: index == 0),
                name: Wording.enumeration(RestorePlan.names(of: step, among: steps)),
                overlap: Overlap(of: step, with: Array(steps[..<index]), owner))
        }
    }

    /// The image of a disk would fill the system's own. nil for a snapshot that is restored.
    func refusal(of snapshot: Snapshot, called name: String) -> NoteReport? {
        guard all == true, snapshot.isOfDevice, SystemPath.normalised(target.bytes).isEmpty else { return nil }
        let command = "quloud dump \(snapshot.id.short) \(Wording.argument(name))"
        let text = "not restored: this is the image of a disk; redirect `\(command)` to that disk"
        return NoteReport(isWarning: true, subject: name, text: text)
    }
}
