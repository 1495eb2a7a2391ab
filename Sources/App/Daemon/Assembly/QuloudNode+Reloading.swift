import QuloudCore
import QuloudServices
import QuloudSystem

extension QuloudNode {
    /// Waits until the daemon runs with the file's settings.
    /// - Returns: false if there is no daemon.
    @discardableResult
    package static func reload(_ load: () throws -> Configuration) async throws -> Bool {
        guard isRunning(try load()) else { return false }
        do {
            _ = try await onceRestarted(ReloadRequest(), try load())
        } catch let failure as Failure where [.notFound, .locked].contains(failure.kind) {
            // A command has the data directory, or had it.
            guard isRestarting(failure) else { return false }
            throw failure
        }
        guard let reason = try await onceRestarted(StatusRequest(), try load()).machine.configurationChange?.problem
        else { return true }
        throw Failure(.usage, "the daemon cannot start with this change: \(reason)", hint: "correct the value")
    }

    private static func onceRestarted<Wanted: Operation>(
        _ operation: Wanted, _ configuration: Configuration
    ) async throws -> Wanted.Report {
        let end = ContinuousClock.now + .seconds(120)
        while true {
            do {
                return try await perform(operation, configuration: configuration, logger: .silent) { _ in }
            } catch  where isRestarting(error) && ContinuousClock.now < end {
                try await Task.sleep(for: .milliseconds(200))
            }
        }
    }
}
