import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudServices

/// Gives others the right to read a part of a snapshot, and nothing else. What they need lies in a manifest of its own, sealed with keys of its own: a short
/// code leads to it, however much it is.
package struct MakeShare: Sendable {
    private let context: OwnerContext
    private let tree: any SourceTree

    /// What is sealed for a share is a copy: no guard keeps it once the share has ended.
    package init(_ context: OwnerContext, tree: any SourceTree) {
        var settings = context.settings
        settings.guardFor = .zero
        (self.context, self.tree) = (context.with(settings), tree)
    }

    package struct Wish: Sendable {
        /// Everything when empty.
        package var paths: [TreePath]
        /// For whom.
        package var name: String
        /// Copies all of it, so that nobody reads any of it once the share has ended.
        package var reseals: Bool
        /// What is wrong with these paths in the snapshot, which the reader is told too.
        package var caveats = SnapshotCaveats()
    }

    /// It counts once the custody log says so: `record` is to be proposed.
    /// - Throws: `ShareError`, `ChunkUnavailable`, `BackupError.unplaced`.
    package func run(_ snapshot: Snapshot, _ wish: Wish) async throws -> (record: ShareRecord, code: ShareCode) {
        let selection = ShareSelection(wish.paths.isEmpty ? snapshot.roots : wish.paths)
        let plan = try await plan(snapshot, selection)
        guard !plan.isEmpty else { throw ShareError.empty }
        let annex = selection.annex(for: wish.caveats, of: snapshot)
        let epoch = try await context.vaults.beginShare()
        let vault = try await context.vaults.keys(of: epoch.id)
        let progress = ProgressMeter(BackupProgress(), time: context.time) { _ in }
        let run = try await PlacingRun(context, vault: vault, progress: progress)
        let (start, _) = try await run.placing {
            let content = SharedContent(
                context, tree: tree, coverage: plan.coverage, reseals: wish.reseals, to: run.stage)
            let manifest = try await write(snapshot, selection, plan, content, annex, through: run.stage)
            var notes = SnapshotNotes()
            notes.reach = context.settings.reach
            let shared = Snapshot(
                id: SnapshotID(context.entropy.bytes32()), number: 1, createdAt: snapshot.createdAt, label: "",
                host: "", base: [], roots: selection.roots, manifest: manifest, files: plan.files,
                directories: plan.directories, bytes: plan.bytes, problems: annex.problems.count + wish.caveats.unnamed,
                notes: notes)
            var writer = WireWriter()
            writer.put(shared)
            return try await run.stage.submit(writer.take()[...], source: [], purpose: .metadata).value().ref
        }
        let record = ShareRecord(
            epoch: epoch.id, name: wish.name, isResealed: wish.reseals, snapshot: snapshot.id, start: start,
            files: UInt64(plan.files), bytes: UInt64(clamping: plan.bytes))
        return (record, ShareContent(epoch: epoch.id, secret: epoch.secret, start: start).code)
    }

    private func plan(_ snapshot: Snapshot, _ selection: ShareSelection) async throws -> SharePlan {
        var plan = SharePlan(selection)
        let reader = ManifestReader(context)
        try await reader.records(of: snapshot, around: selection.paths) { for record in $0 { plan.take(record) } }
        guard !plan.wanted.isEmpty else { return plan }
        try await reader.records(of: snapshot, around: plan.wanted.sorted()) {
            for record in $0 { plan.takeOriginal(record) }
        }
        return plan
    }

    private func write(
        _ snapshot: Snapshot, _ selection: ShareSelection, _ plan: SharePlan, _ content: SharedContent,
        _ annex: ManifestAnnex, through stage: SealingStage
    ) async throws -> ChunkRef {
        let manifest = ManifestWriter(
            stage: stage, catalog: context.catalog, grant: ReadGrant(context: context, epoch: stage.vault.epoch),
            isFlat: true)
        var records = SharedRecords(selection, plan.originals)
        try await ManifestReader(context).records(of: snapshot, around: selection.paths) { batch in
            var items: [ManifestWriter.Item] = []
            for record in batch {
                for shown in records.shown(record) { items.append(try await content.item(for: shown)) }
            }
            try await manifest.add(items)
            guard await manifest.backlog > 8192 else { return }
            try await content.close()
            try await manifest.catchUp()
        }
        try await content.close()
        return try await manifest.finish(naming: [], annex: annex)
    }
}

package enum ShareError: Error, Sendable, Equatable {
    /// There is nothing at the paths.
    case empty
    /// No node that answered keeps a share that this code opens.
    case unknown
}

extension ShareError: ExplainedError {
    package var failure: Failure {
        switch self {
        case .empty:
            Failure(
                .notFound, "there is nothing to share",
                hint: "run `quloud ls SNAPSHOT` to see the files in the snapshot")
        case .unknown:
            Failure(
                .notFound, "no online holder has a share for this code",
                hint: "check the code; the share may have ended, or its holders may be offline")
        }
    }
}
