import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudPage
import QuloudPresentation
import QuloudServices
import QuloudSystem
import Synchronization

/// The web UI's access to the configuration file and the machine.
final class PageAdministration: Administration {
    private struct Progress {
        var isBusy = false
        var problem: String?
    }

    let file: String
    let directory: DataDirectory
    private let reloader: Reloader
    var load: @Sendable () throws -> Configuration { reloader.load }
    let paths = ConfigurationPaths.current(environment: Environment.all())
    private let progress = Mutex(Progress())
    private let helperFolders = Mutex<[RawText]?>(nil)
    let isMoving = Atomic(false)
    private let pool = BlockingPool(label: "quloud.page.settings", width: 2)
    /// A folder on a disk that hangs must not block the settings.
    let folders = BlockingPool(label: "quloud.page.folders", width: 4)
    private var editing: BrowserEdit { BrowserEdit(paths: paths, directory: directory) }

    let node: any OperationRunner

    init(of node: any OperationRunner, file: String, directory: DataDirectory, reloader: Reloader) {
        self.node = node
        self.file = file
        self.directory = directory
        self.reloader = reloader
    }

    // MARK: Settings

    func settings() async throws -> SettingsReport {
        let allowed = try? await helper.fence()?.folders
        helperFolders.withLock { $0 = allowed }
        return try await report()
    }

    /// Does not ask the helper: starting it takes longer than an answer has before the web server restarts.
    private func report() async throws -> SettingsReport {
        // First, so that a change which is over has left its mark in the file.
        let (isBusy, problem) = progress.withLock { ($0.isBusy, $0.problem) }
        var report = try await pool.run { [self] in
            let edit = try ConfigurationEdit(file)
            var report = SettingsReport(try edit.before(paths), running: try load(), environment: Environment.all())
            (report.file, report.revision) = (file, edit.revision)
            report.restoreFolder = MachineFolders.restoreFolder(paths)
            report.restoreUser = MachineFolders.restoreUser
            report.user = report.restoreUser ?? "root"
            let holder = try load().holder
            report.friendsFolder = holder.enabled && holder.store.isEmpty ? directory.blobs(holder) : nil
            return report
        }
        (report.isApplying, report.problem) = (isBusy, problem)
        report.helperFolders = helperFolders.withLock { $0 }
        return report
    }

    func retention(of set: String, after change: SettingsChange) async throws -> (old: KeepRule, new: KeepRule) {
        try await pool.run { [self] in
            var edit = try ConfigurationEdit(file)
            try editing.make(change, in: &edit)
            func rule(_ all: Configuration) -> KeepRule {
                all.backups.first { $0.name == set || $0.formerNames.contains(set) }?.keep ?? KeepRule()
            }
            return (rule(try edit.before(paths)), rule(try edit.after(paths)))
        }
    }

    func set(_ name: String, after change: SettingsChange) async throws -> BackupSet {
        try await pool.run { [self] in
            var edit = try ConfigurationEdit(file)
            try editing.make(change, in: &edit)
            return try edit.set(formerlyNamed: name, paths)
        }
    }

    func uploads(after change: SettingsChange, storedBytes: Int64) async throws -> String? {
        try await pool.run { [self] in
            var edit = try ConfigurationEdit(file)
            try editing.make(change, in: &edit)
            return RedundancyChange(from: try edit.before(paths), to: try edit.after(paths))?.text(
                storedBytes: storedBytes)
        }
    }

    func apply(_ change: SettingsChange, to revision: String) async throws -> SettingsReport {
        if case .addSet(let name, let values) = change {
            let before = try await pool.run { [self] in try ConfigurationEdit(file).before(paths) }
            try await before.requireAdoptable(bySet: name, isChosen: values["to"] != nil) {
                try await node.perform(SnapshotsRequest()) { _ in }
            }
        }
        guard begin() else { throw Failure(.locked, "another change is being applied", hint: "save again in a moment") }
        let saved: ConfigurationEdit
        do { saved = try await pool.run { [self] in try save(change, to: revision) } } catch {
            progress.withLock { $0.isBusy = false }
            throw error
        }
        await reload(undoing: saved, change)
        return try await report()
    }

    /// Saves and applies a change that is no plain setting. If the node refuses it, the file is as before.
    func edit(_ change: @escaping @Sendable (inout ConfigurationEdit) throws -> Void) async throws {
        while !begin() { try await Task.sleep(for: .milliseconds(200)) }
        defer { progress.withLock { $0 = Progress() } }
        let saved = try await pool.run { [self] in
            var edit = try ConfigurationEdit(file)
            try change(&edit)
            _ = try edit.after(paths)
            try edit.save(paths)
            return edit
        }
        if let problem = await reloadOrUndo(saved) { throw Failure(.failed, problem) }
    }

    func reload() async { if begin() { await reload(undoing: nil, nil) } }

    private func begin() -> Bool {
        progress.withLock { progress in
            guard !progress.isBusy else { return false }
            progress = Progress(isBusy: true)
            return true
        }
    }

    private func save(_ change: SettingsChange, to revision: String) throws -> ConfigurationEdit {
        var edit = try ConfigurationEdit(file)
        guard edit.revision == revision else { throw ConfigurationEdit.changedMeanwhile(file) }
        try editing.make(change, in: &edit)
        _ = try edit.after(paths)
        switch change {
        case .addChannel(let name, _, let secret?), .editChannel(let name, _, let secret?):
            let path = Array(editing.secretFile(ofChannel: name).utf8)
            try KeyFile.write(Array((secret + "\n").utf8), to: path, replacing: true)
        default: break
        }
        try edit.save(paths)
        return edit
    }

    /// Returns when the change is applied. If that restarts the web server, it returns first, so the answer gets out.
    private func reload(undoing edit: ConfigurationEdit?, _ change: SettingsChange?) async {
        let restartsPage = await pool.run { [reloader] in reloader.affectsPage }
        let reloading = Task { [self] in
            if restartsPage { try? await Task.sleep(for: .milliseconds(300)) }
            let problem = await reloadOrUndo(edit)
            if problem == nil, case .removeChannel(let name) = change { unlink(editing.secretFile(ofChannel: name)) }
            progress.withLock { $0 = Progress(problem: problem) }
        }
        if !restartsPage { await reloading.value }
    }

    private func reloadOrUndo(_ edit: ConfigurationEdit?) async -> String? {
        do {
            _ = try await reloader.reload()
            return nil
        } catch {
            let reason = Failure(explaining: error).message
            guard let edit else { return reason }
            let isUndone = await pool.run { (try? edit.undo()) == true }
            return "\(reason); " + (isUndone ? "the change was undone" : "\(file) has the change")
        }
    }

    // MARK: The machine

    func phrase() async throws -> PhraseReport {
        let configuration = try await pool.run { [load] in try load() }
        return PhraseReport(try await QuloudNode.recoveryWords(configuration), of: configuration, in: file)
    }

    func sheet(for owner: OwnerStatus) async throws -> BlankSheet {
        let configuration = try await pool.run { [load] in try load() }
        return BlankSheet(owner, host: configuration.node.shownName, instructions: .init(configuration, in: file))
    }

    func words(in text: String) -> [String] { TypedWords.parse(text) }

    func join(invitation: String) async throws -> String {
        let (wanted, configuration) = (try SetupPlan.invitation(invitation), try await pool.run(load))
        let joined = try await QuloudNode.join(
            with: wanted, configuration, overriding: [], configurationFile: file,
            recovering: nil)
        _ = try await reloader.reload()
        return joined.hostName
    }

    func folder(at path: String) async throws -> FolderReport {
        try await folders.run { try MachineFolders.list(path) }
    }

    func ownPlaces() async throws -> [SystemPath] {
        await folders.run { [self] in
            // While the file has an error, the node still runs with the settings that it had.
            let holder = ((try? load()) ?? Configuration()).holder
            let places = [file, directory.path, directory.blobs(holder)].map { MachineFolders.resolve(Array($0.utf8)) }
            // A container often sees its own volumes again, in a folder that it backs up.
            let mounts = MountViews()
            return places + places.flatMap(mounts.views).map(\.path)
        }
    }

    func resolve(_ path: SystemPath) async -> SystemPath { await folders.run { MachineFolders.resolve(path) } }
}
