import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud hub move`: before the broker goes elsewhere.
struct HubCommand: Command {
    /// nil: it stays.
    var address: String?

    static let definition = CommandDefinition(
        name: "hub", summary: "announce a new address for this node's broker",
        options: [Option("cancel")],
        help: """
            Usage: quloud hub move ADDRESS
                   quloud hub move --cancel

            Announces the broker's future address to all members while it is still reachable at the old one.
            Wait until `quloud friends` shows that every member has the new address. Then stop this node, copy
            its data directory and configuration to the new machine, and start it there. Invitations
            name the new address from now on.

            Options:
              --cancel            withdraw the announcement

            If the broker host is already lost, use `quloud recover --listen ADDRESS` instead.

            Examples:
              quloud hub move attic.example:4222
            """
    ) { arguments throws(UsageError) in
        guard try arguments.next("ACTION") == "move" else {
            throw UsageError("hub: unknown action; the only action is move", hint: arguments.helpHint)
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
        guard let address = HostAndPort(text, defaultPort: brokerPort) else {
            throw UsageError(
                "\"\(text)\" is not a valid address",
                hint: "use HOST or HOST:PORT, such as hub.example or 192.168.1.20:4222")
        }
        return address
    }
}
