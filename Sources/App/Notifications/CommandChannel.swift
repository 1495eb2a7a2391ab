import QuloudCore
import QuloudPresentation
import QuloudServices

/// Runs a shell command for each message, which it finds as JSON on standard input.
struct CommandChannel: MessageChannel {
    let command: String
    private static let timeMax: Duration = .seconds(60)
    /// Linux starts no program with a variable of 128 KiB. Standard input has the full text.
    private static let variableMax = 64 << 10

    func deliver(_ message: HookMessage) async throws {
        try await Self.run(
            command, reading: JSONLine.text(message) + "\n",
            variables: [
                "QULOUD_EVENT": message.event, "QULOUD_SEVERITY": message.severity, "QULOUD_TITLE": message.title,
                "QULOUD_TEXT": message.body(.current, bytesMax: Self.variableMax),
            ])
    }

    func beat(isWell: Bool, text: String) async throws {}

    static func run(_ command: String, reading input: String, variables: [String: String] = [:]) async throws {
        // Of a variable the system takes everything but NUL.
        let variables = variables.mapValues { $0.filter { $0 != "\0" } }
        let report = try await ShellCommands().run(
            command, variables: variables, input: Array(input.utf8), timeout: timeMax)
        guard report.hasFailed else { return }
        let how = report.isTimedOut ? "timed out" : report.status.map { "exited with status \($0)" } ?? "was killed"
        let last = report.output.split(separator: "\n").last.map { ": \($0)" } ?? ""
        let failure = Failure(
            .failed, "the command \(how)\(last)", hint: "test it manually as the node's user")
        // The shell exits with 126 or 127 when it cannot start the program.
        guard let status = report.status, status != 126, status != 127 else { throw failure }
        throw MessageRefused(failure)
    }
}
