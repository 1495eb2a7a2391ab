import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation

extension Session {
    /// What to do when the machine with this configuration is lost.
    func recoveryInstructions(_ configuration: Configuration, in file: String) -> RecoveryInstructions {
        let isWorker = file == ConfigurationPaths.workerFile
        return RecoveryInstructions(
            QuloudNode.recoveryRoute(configuration), needsRoot: ConfigurationPaths.needsRoot(file),
            isService: startCommand(for: file)?.hasPrefix("systemctl") == true,
            program: isWorker ? "quloud-worker" : "quloud",
            stores: configuration.stores.filter { !$0.isReadOnly }.compactMap(\.ownStore),
            withStrangers: configuration.strangers.store && !configuration.isStranger)
    }
}
