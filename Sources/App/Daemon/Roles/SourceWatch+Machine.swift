import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSystem

extension SourceWatch {
    /// Gives a recovery what it needs of the configuration's syntax and of the data directory.
    func connect(to environment: NodeEnvironment) {
        let directory = environment.directory
        readSettings.set { stored in
            let paths = ConfigurationPaths.current(environment: Environment.all())
            guard let saved = try? PortableSettings(stored: stored, paths: paths) else { return nil }
            let quorum = saved.values.first { $0.key.path == "owner.quorum" }.flatMap { Int($0.key.text($0.value)) }
            return SavedSettings(
                stores: saved.stores.compactMap(\.ownStore), replicas: quorum ?? OwnerSettings().quorum)
        }
        readRole.set { RejoinRule.network(of: $0, for: environment.configuration.value) }
        onNewerHistory.set { try RestoreHold(in: directory.state).extend(from: $0, to: $1) }
        // The command that recovers merges them itself. A running node does not: they may have commands that nobody has read.
        guard !environment.isRecovery else { return }
        onNewerSettings.set { [logger = environment.logger] stored in
            let copy = directory.recoveredSettings
            try AtomicFile.write(stored, to: Array(copy.utf8), permissions: 0o600, replacing: true)
            let text =
                "the newer history has other settings, which were not applied; compare them with yours in \(copy)"
            logger.noting(Note(.recoveryGap, subject: "settings", text))
        }
    }
}
