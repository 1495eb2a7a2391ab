import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud page`: the address of the page, with a code that lets one browser in.
struct PageCommand: Command {
    static let definition = CommandDefinition(
        name: "page", summary: "show the address of the node's page",
        options: [],
        help: """
            Usage: quloud page [options]

            The running node serves a page that shows what "quloud status" tells, friends day by day, and
            how fresh their proofs are. Everybody on this machine can read that much. The address that
            this command shows lets one browser do more: back up now, ask for proofs, pause, look into
            snapshots, download and restore. It is good once, for ten minutes.

            From another machine, take the port along: ssh -L 7856:127.0.0.1:7856 nas.example

            Examples:
              quloud page
              quloud page --quiet
            """
    ) { _ throws(UsageError) in PageCommand() }
}

extension PageCommand {
    func run(_ session: Session) async throws {
        let report = try await session.perform(OpenPageRequest())
        session.output.result(report, text: session.options.quiet ? report.link : report.text)
    }
}
