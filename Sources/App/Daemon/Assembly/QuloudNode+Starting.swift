import QuloudCore
import QuloudServices

extension QuloudNode {
    /// The service is ready before its own broker listens, so a command that connects to that broker waits for it.
    /// A node that takes longer is rebuilding its index, and its broker is up by then.
    package static func awaitOwnBroker(_ configuration: Configuration) async throws {
        guard configuration.fabric.broker == .embedded else { return }
        let (node, end) = (running(configuration), ContinuousClock.now + .seconds(30))
        while ContinuousClock.now < end {
            do {
                _ = try await node.perform(VaultsRequest()) { _ in }
                return
            } catch {
                // Any other failure is the command's to find and report.
                guard error as? Failure == DaemonStage.starting else { return }
            }
            try await Task.sleep(for: .milliseconds(100))
        }
    }
}
