import QuloudConfiguration
import QuloudCore

/// Lets a recovery begin while the broker restarts. Other commands fail at once, and are easily typed again.
enum BrokerRestart {
    private static let timeout: Duration = .seconds(15)
    private static let pause: Duration = .milliseconds(500)

    /// Repeats `work` for as long as a restart may take, unless it fails for a reason that waiting does not mend.
    static func outlasting<Value, Problem: Error>(_ work: () async throws(Problem) -> Value) async throws(Problem)
        -> Value
    {
        let end = ContinuousClock.now + timeout
        while true {
            do { return try await work() } catch {
                guard isPassing(error), ContinuousClock.now < end else { throw error }
                guard (try? await Task.sleep(for: pause)) != nil else { throw error }
            }
        }
    }

    private static func isPassing(_ error: any Error) -> Bool {
        (error as? FabricError)?.isOfBroker ?? ((error as? Failure)?.kind == .fabricUnreachable)
    }

    /// A way into a network that waits like this. An invitation is used up only once the host has answered.
    struct Entry: NetworkEntry {
        let entry: any NetworkEntry

        var address: HostAndPort { entry.address }

        func overrides(in directory: DataDirectory) -> [ConfigurationOverride] { entry.overrides(in: directory) }

        func run(in directory: DataDirectory) async throws -> String {
            try await outlasting { try await entry.run(in: directory) }
        }
    }
}
