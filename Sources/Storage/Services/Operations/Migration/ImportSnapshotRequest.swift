import QuloudCore
import QuloudOwner

/// One step of `quloud migrate`: backs up a folder that shows another program's snapshot, as that snapshot.
package struct ImportSnapshotRequest: Operation {
    package static let name = "import-snapshot"
    package static let fabricNeed = FabricNeed.always

    /// Absolute.
    package var folder: RawText
    /// Where the source says that its files were.
    package var paths: [RawText]
    package var recordsParents: Bool
    package var set: String
    package var createdAt: Int64
    package var host: String
    package var label: String
    /// With its `ImportMark`.
    package var tags: [String]
    package var isPinned: Bool

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> BackupReport {
        let owner = try node.owner()
        let (folder, moment) = (await owner.tree.resolvePresent(folder.bytes), Timestamp(milliseconds: createdAt))
        // From another mount namespace a mount point looks empty, and would make an empty snapshot.
        guard (try? await owner.tree.names(in: folder))?.names.isEmpty == false else {
            throw Failure(
                .notFound, "the daemon cannot see any files in \(self.folder)",
                hint: "use --scratch to choose a folder that the daemon can read")
        }
        let layout = try await ImportLayout.find(paths.map(\.bytes), in: folder, of: owner.tree)
        if !layout.fitsPaths {
            let text =
                "the snapshot's files do not match its recorded paths, so they get the paths that the source "
                + "program restores them to"
            emit(.note(NoteReport(isWarning: true, text: text)))
        }
        let configured = owner.sets.all.first { $0.name == set }
        var task = BackupTask(layout.roots)
        (task.importedFrom, task.host, task.label) = (moment, host, label)
        task.notes = SnapshotNotes(set: set, tags: tags, isPinned: isPinned)
        (task.vault, task.copiesDatabases) = (configured?.vault ?? KeyRing.usual, false)
        task.accept = { progress in
            guard progress.problems > 0 else { return }
            throw Failure(
                .failed, "\(Wording.count(progress.problems, "file")) could not be read; the repository may be damaged",
                hint: "check the repository with the program that created it")
        }
        var settings = configured?.placing(owner.context.settings) ?? owner.context.settings
        settings.oneFileSystem = false
        let time = owner.context.time
        if let configured { settings.up = RateLimit(time) { configured.up.rate(at: time.now) } }
        let tree = RelocatedTree(owner.tree, folder: folder, layout: layout, hasParents: recordsParents, at: moment)
        var report = try await owner.backUp(task, from: tree, with: settings, emit: emit)
        report.offlineHolders = try await node.names(of: report.offlineHolders?.compactMap(NodeID.init(hex:)) ?? [])
        return report
    }
}
