import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud hub move`: before the broker goes elsewhere.
struct HubCommand: Command {
    /// nil: it stays.
    var address: String?

    static let definition = CommandDefinition(
        name: "hub", summary: "move the broker that your friends use",
        options: [Option("cancel")],
        help: """
            Usage: quloud hub move ADDRESS
                   quloud hub move --cancel

            Tells your friends' nodes where the broker of this node will be reached, while it still
            answers here. Once "quloud friends" says that everybody knows, stop this node, take its data
            directory and configuration to the other machine, and start it there.

            Options:
              --cancel            it stays where it is

            A machine that is lost already needs none of this: see "quloud recover --listen".

            Examples:
              quloud hub move attic.example:4222
            """
    ) { arguments throws(UsageError) in
        guard try arguments.next("ACTION") == "move" else {
            throw UsageError("hub knows one action: move", hint: arguments.helpHint)
        }
        if arguments.flag("cancel") { return HubCommand(address: nil) }
        return HubCommand(address: try HostAndPort.broker(arguments.next("ADDRESS")).description)
    }

    func run(_ session: Session) async throws {
        let report = try await session.perform(MoveHubRequest(to: address))
        session.output.result(report, text: report.text(.current))
    }
}

extension HostAndPort {
    /// As people type it: without a port it is the usual one.
    static func broker(_ text: String) throws(UsageError) -> HostAndPort {
        let hasPort = HostAndPort(text, allowingPortZero: false) != nil
        guard let address = HostAndPort(hasPort ? text : "\(text):4222", allowingPortZero: false) else {
            throw UsageError("\"\(text)\" is no address", hint: "write for example hub.example, or 192.168.1.20:4222")
        }
        return address
    }
}
