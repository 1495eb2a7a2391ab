/// Runs commands of the configuration.
package protocol CommandRunner: Sendable {
    /// Returns when the command has ended, or was stopped since its time was over.
    /// - Parameter variables: besides those of this process.
    func run(_ command: String, variables: [String: String], timeout: Duration) async throws -> CommandReport
}

package struct CommandReport: Codable, Sendable, Equatable {
    package var command: String
    /// The exit status; nil if the command was stopped or killed by a signal.
    package var status: Int?
    package var isTimedOut: Bool
    /// The end of its standard output and standard error.
    package var output: String

    package var hasFailed: Bool { status != 0 }

    package init(command: String, status: Int?, isTimedOut: Bool, output: String) {
        self.command = command
        self.status = status
        self.isTimedOut = isTimedOut
        self.output = output
    }
}
