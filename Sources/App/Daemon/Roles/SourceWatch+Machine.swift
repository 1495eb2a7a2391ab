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
        restoreHold.set(RestoreHold(in: directory.state))
        isUndecided.set { directory.isUndecided(set: $0, in: environment.configuration.value) }
        onNewerHistory.set { try RestoreHold(in: directory.state).extend(from: $0, to: $1) }
    }
}
