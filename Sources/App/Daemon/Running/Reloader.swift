import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudNATS
import QuloudRuntime
import QuloudServices
import QuloudSystem
import Synchronization

/// Gives a running daemon the configuration as it is now.
final class Reloader: Sendable {
    private struct State {
        /// The hashes of the files that components read when they start, by key.
        var files: [String: Bytes32]
        /// The settings with which a component could not start, so that the node went back to the old ones.
        var refused: (settings: Configuration, reason: String)?
    }

    /// Returns a weak reference, because the supervisor's components hold this object.
    let supervisor = Promise<@Sendable () -> Supervisor<Configuration>?>()
    let load: @Sendable () throws -> Configuration

    private let node: Node
    private let file: String?
    private let state: Mutex<State>
    private let turn = AsyncLock()
    private let startedWithNice: Int

    /// Commands such as `quloud join` change their files, or they hold the configuration for everything else.
    private static let alwaysAffected: Set<ComponentName> = [.process, .membership, .links, .connection]

    init(of node: Node, file: String?, load: @escaping @Sendable () throws -> Configuration) {
        let configuration = node.environment.configuration.value
        self.node = node
        self.file = file
        self.load = load
        state = Mutex(State(files: Self.files(of: configuration)))
        startedWithNice = configuration.limits.nice
    }

    private var running: Configuration { node.environment.configuration.value }

    /// - Throws: what is wrong with the new configuration; the node goes on with the old one then.
    func reload() async throws -> ReloadReport {
        try await turn.lock()
        defer { turn.unlock() }
        try refuseEmptyFile()
        let new = try await DataDirectory.files.run(load)
        try await check(new)
        let changed = new.changedKeys(since: running)
        let names = Set(new.backups.flatMap { [$0.name] + $0.formerNames })
        let removedSets = running.backups.map(\.name).filter { !names.contains($0) }
        let files = Self.files(of: new)
        guard let supervisor = try await supervisor.value()() else { throw CancellationError() }
        node.network.forgetRefusals()
        let restarted: [ComponentName]
        do {
            restarted = try await supervisor.reconfigure(
                new, affecting: Self.alwaysAffected.union(changed.flatMap(\.components)),
                restarting: Set(renewedFiles(files).flatMap(\.components)).intersection([.broker, .page]))
        } catch {
            let failure = Failure(explaining: error)
            state.withLock { $0.refused = (new.settings, failure.message) }
            node.environment.logger.tell(
                .configurationRefused, "cannot apply the new configuration; reverting to the previous one",
                because: error)
            throw Failure(
                .usage, "the daemon cannot start with this change: \(failure.message)",
                hint: failure.hint ?? "correct the value")
        }
        state.withLock { $0 = State(files: files) }
        await RecoveryUpkeep(node.owner.value?.service, node.environment)?.proposeSettings()
        if let file { await ConfigurationCopy(in: new.directory).update(from: file, logger: node.environment.logger) }
        node.environment.logger.tell(.configurationApplied, "configuration reloaded")
        return ReloadReport(
            changed: changed.map(\.path), restarted: restarted.filter { $0 != .membership }, needsRestart: needsRestart,
            removedSets: removedSets)
    }

    /// Whether a reload would restart the web server.
    var affectsPage: Bool {
        guard let new = try? load() else { return false }
        return new.page != running.page || renewedFiles(Self.files(of: new)).contains { $0.section == "page" }
    }

    /// Only root may raise a process's priority again.
    var needsRestart: [String] {
        let wanted = running.limits.nice
        return wanted != startedWithNice && wanted < ProcessPriority.nice ? ["limits.nice"] : []
    }

    /// Compares settings, not bytes, so a new comment is no change.
    var pendingChange: MachineStatus.ConfigurationChange? {
        do {
            let settings = try load().settings
            guard settings != running.settings else { return nil }
            let refused = state.withLock(\.refused)
            return MachineStatus.ConfigurationChange(problem: settings == refused?.settings ? refused?.reason : nil)
        } catch {
            return MachineStatus.ConfigurationChange(problem: Failure(explaining: error).message)
        }
    }

    /// An editor leaves one on a full disk.
    private func refuseEmptyFile() throws(Failure) {
        guard let file, (try? BoundedFile.read(file, sizeMax: ConfigurationLoader.sizeMax))?.isEmpty == true else {
            return
        }
        throw Failure(
            .usage, "\(file) is empty",
            hint: "run `quloud fix` before the node restarts; to use only defaults, put a comment in it")
    }

    /// Refuses what would keep the daemon from starting again.
    private func check(_ new: Configuration) async throws {
        guard new.node.dataDirectory == running.node.dataDirectory else {
            throw Failure(
                .usage, "cannot change data_dir while the node is running",
                hint: "stop the node, move the folder, then start it again")
        }
        try new.directory.checkFileSystem(new.holder, withBlobs: false)
        let (old, brokerPort) = (running, await node.network.provider.value?.broker?.listeningPort)
        try await DataDirectory.files.run { try new.requireNewListeners(replacing: old, brokerPort: brokerPort) }
        let key = OwnerKeyFile(path: new.directory.ownerKey)
        let mayRestart = new.changedKeys(since: running).contains { key in
            key.components.contains(.links)
                || ["owner.enabled", "owner.read_only", "owner.passphrase_file"].contains(key.path)
        }
        guard mayRestart, new.owner.enabled, await OwnerKeyFile.pool.run({ (try? key.isLocked) == true }) else {
            return
        }
        _ = try await key.open(PassphraseSource(new))
    }

    private func renewedFiles(_ files: [String: Bytes32]) -> [ConfigurationKey] {
        let known = state.withLock(\.files)
        return ConfigurationKey.all.filter { known[$0.path] != nil && files[$0.path] != known[$0.path] }
    }

    private static func files(of configuration: Configuration) -> [String: Bytes32] {
        ConfigurationKey.all.filter(\.namesStartupFile).reduce(into: [:]) { files, key in
            guard case .text(let path) = key.read(configuration), !path.isEmpty else { return }
            files[key.path] = (try? BoundedFile.read(path, sizeMax: 4 << 20)).map { SHA256.hash($0) }
        }
    }
}
