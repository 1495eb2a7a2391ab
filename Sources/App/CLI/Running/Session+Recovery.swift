import QuloudDaemon
import QuloudPresentation

extension Session {
    /// What to do when the machine with this configuration is lost.
    func recoveryInstructions(_ configuration: Configuration, in file: String) -> RecoveryInstructions {
        let isWorker = file == ConfigurationPaths.workerFile
        return RecoveryInstructions(
            QuloudNode.recoveryRoute(configuration), needsRoot: isWorker || file == ConfigurationPaths.machineFile,
            isService: startCommand(for: file).hasPrefix("systemctl"), program: isWorker ? "quloud-worker" : "quloud")
    }
}
