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

            Prints a link that signs one browser in to the web UI. It works once, within ten minutes. Use it to
            set the first password, or to replace a forgotten one. While the node is not set up, the link leads
            to the setup wizard, and is valid for a day.

            If the web UI listens only on this machine, forward its port to yours:
            `ssh -L 7856:127.0.0.1:7856 nas.example`

            Examples:
              quloud page
              quloud page --quiet
            """
    ) { _ throws(UsageError) in PageCommand() }
}

extension PageCommand {
    func run(_ session: Session) async throws {
        let report =
            if let setup = session.setupContact, setup.isServed { try await setup.invitation() } else {
                try await session.perform(OpenPageRequest())
            }
        session.output.result(report, text: session.options.quiet ? report.link : report.text)
    }
}
