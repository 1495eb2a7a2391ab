import QuloudServices
import QuloudSystem

/// Runs commands of the configuration by a shell, as the user that the node runs as.
package struct ShellCommands: CommandRunner {
    package init() {}

    package func run(_ command: String, variables: [String: String], timeout: Duration) async throws -> CommandReport {
        try await run(command, variables: variables, input: [], timeout: timeout)
    }

    /// - Parameter input: what it reads.
    func run(
        _ command: String, variables: [String: String], input: [UInt8], timeout: Duration
    ) async throws -> CommandReport {
        // A command must not speak for the service.
        let inherited = Environment.all().filter { $0.key != "NOTIFY_SOCKET" }
        let environment = inherited.merging(variables) { $1 }.map { "\($0.key)=\($0.value)" }
        let (exit, output, isTimedOut) = try await CapturedRun.run(
            "/bin/sh", ["-c", command], environment: environment, input: input, timeout: timeout)
        let status: Int? = if case .code(let code) = exit, !isTimedOut { Int(code) } else { nil }
        return CommandReport(command: command, status: status, isTimedOut: isTimedOut, output: output)
    }
}
