import QuloudConfiguration
import QuloudCore
import QuloudDaemon

/// `quloud members export`: logins for a broker that no node runs.
struct MembersCommand: Command {
    static let definition = CommandDefinition(
        name: "members", summary: "export logins for an external broker",
        options: [],
        help: """
            Usage: quloud members export

            Prints this node's login and permissions in nats-server syntax; on the broker host, also those of
            all members. Add the output to the network's account in the server's configuration. The private key
            stays on this machine, in login.nk in the data directory.

            Examples:
              quloud members export >>users.conf
            """
    ) { arguments throws(UsageError) in
        guard try arguments.next("ACTION") == "export" else {
            throw UsageError("members: unknown action; the only action is export", hint: arguments.helpHint)
        }
        return MembersCommand()
    }

    func run(_ session: Session) async throws {
        let exported = try QuloudNode.exportMembers(try session.existingNode().configuration)
        session.output.result(exported, text: exported.users)
        session.output.note(
            "to use this login, set nkey_seed_file = \"\(exported.loginFile)\" in this node's [fabric] section")
    }
}
