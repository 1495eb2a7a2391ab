import QuloudCore
import QuloudDaemon
import QuloudServices

/// Repeats a request that only reads while the node restarts, for example after a reload.
///
/// It never passes on the error of a restart. On that error a command is run again from its start, which would resolve
/// its selector a second time and repeat the output.
struct PatientNode: OperationRunner {
    let node: any OperationRunner

    private static let timeout = Duration.seconds(30)

    func perform<Wanted: Operation>(_ operation: Wanted, emit: @escaping Emit) async throws -> Wanted.Report {
        var deadline: ContinuousClock.Instant?
        while true {
            do { return try await node.perform(operation, emit: emit) } catch  where QuloudNode.isRestarting(error) {
                let end = deadline ?? ContinuousClock.now + Self.timeout
                guard ContinuousClock.now < end else {
                    throw Failure(
                        .failed, "the daemon stopped and did not restart, so the output is incomplete",
                        hint: "start the daemon, then run the command again")
                }
                deadline = end
                try await Task.sleep(for: .milliseconds(200))
            }
        }
    }
}
