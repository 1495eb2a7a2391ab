import QuloudTestKit
import Synchronization

extension Scheduler {
    /// Lives through a story to its end, on the thread that called `Simulation.prepare`, and clears away what is left of it.
    /// - Returns: why it did not come to its end; nil when it did.
    func play(over fabric: SimulatedFabric, _ story: @escaping @Sendable () async throws -> Void) -> String? {
        JobHook.current.withLock { $0 = self }
        defer { JobHook.current.withLock { $0 = nil } }
        let problem = Mutex<String?>(nil)
        let ending = run {
            do { try await story() } catch { problem.withLock { $0 = "it ended early: \(error)" } }
        }
        fabric.close()
        _ = drain(steps: 500_000)
        return problem.withLock { $0 } ?? limits.problem
            ?? (ending == .done ? nil : "it did not come to its end: \(ending)")
    }
}
