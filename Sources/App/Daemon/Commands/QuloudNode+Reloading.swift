import QuloudConfiguration
import QuloudCore
import QuloudServices
import QuloudSystem

extension QuloudNode {
    /// Returns once the daemon runs with the file's settings; nil if there is no daemon.
    package static func reload(_ configuration: Configuration) async throws -> ReloadReport? {
        guard isRunning(configuration) else { return nil }
        do {
            return try await perform(ReloadRequest(), configuration: configuration, logger: .silent) { _ in }
        } catch let failure as Failure where [.notFound, .locked].contains(failure.kind) {
            // A command has the data directory, or had it.
            return nil
        }
    }

    /// The service is ready before its own broker listens, so a command that connects to that broker waits for it.
    package static func awaitOwnBroker(_ configuration: Configuration) async {
        guard configuration.fabric.broker == .embedded else { return }
        // The daemon answers once its components have started. Any failure is the command's to find and report.
        _ = try? await running(configuration).perform(EventsRequest(limit: 0)) { _ in }
    }
}
