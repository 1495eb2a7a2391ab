import QuloudDaemon
import QuloudPresentation

extension Session {
    /// What to do when the machine with this configuration is lost.
    func recoveryInstructions(_ configuration: Configuration, in file: String) -> RecoveryInstructions {
        RecoveryInstructions(
            QuloudNode.recoveryRoute(configuration), needsRoot: file == ConfigurationPaths.machineFile,
            isService: startCommand(for: file).hasPrefix("systemctl"))
    }
}
