import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudSearch
import QuloudSystem

/// `quloud vault index`.
struct IndexVaultCommand: Command {
    var name: String

    func run(_ session: Session) async throws {
        let report = try await session.perform(IndexVaultRequest(name))
        session.output.result(report, text: report.text)
    }
}

/// `quloud vault ask`.
struct AskVaultCommand: Command {
    var name: String
    var question: String
    /// A command for a shell; nil to see the passages.
    var program: String?

    func run(_ session: Session) async throws {
        let report = try await session.perform(AskVaultRequest(name, question))
        guard let program else { return session.output.result(report, text: report.text) }
        guard !report.passages.isEmpty else {
            return session.output.note("no matches in vault \(name), so `\(program)` was not run")
        }
        let exit = try await CapturedRun.withoutNetwork(program, input: Array(report.prompt.utf8))
        guard exit == .code(0) else {
            throw Failure(
                .failed, "`\(program)` \(exit.summary)",
                hint: "check that the command works without network access, and that the system allows user namespaces")
        }
    }
}
