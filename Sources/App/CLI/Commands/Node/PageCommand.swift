import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud page`: the address of the page, with a code that lets one browser in.
struct PageCommand: Command {
    static let definition = CommandDefinition(
        name: "page", summary: "print a sign-in link for the web UI",
        options: [],
        help: """
            Usage: quloud page [options]

            The running node serves a web UI that shows its status, each peer's daily record, and how recently
            copies were verified. Any user of this machine can view that. The link that this command prints
            signs in one browser, which can then also start backups and audits, pause the node, and browse,
            download or restore snapshots. The link works once, within ten minutes.

            To open it from another machine, forward the port: `ssh -L 7856:127.0.0.1:7856 nas.example`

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
