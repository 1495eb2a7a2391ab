import QuloudCore
import QuloudDaemon

/// `quloud members export`: logins for a broker that no node runs.
struct MembersCommand: Command {
    static let definition = CommandDefinition(
        name: "members", summary: "write logins for a broker of your own making",
        options: [],
        help: """
            Usage: quloud members export

            Prints the login and the permissions of this node, and of all friends if it runs their
            broker, as a nats-server takes them: put them into the account of the fabric. The private
            part stays here, in login.nk of the data directory.

            Examples:
              quloud members export >>users.conf
            """
    ) { arguments throws(UsageError) in
        guard try arguments.next("ACTION") == "export" else {
            throw UsageError("members knows one action: export", hint: arguments.helpHint)
        }
        return MembersCommand()
    }

    func run(_ session: Session) async throws {
        let exported = try QuloudNode.exportMembers(try session.existingNode().configuration)
        session.output.result(exported, text: exported.users)
        session.output.note("this node logs in with nkey_seed_file = \"\(exported.loginFile)\" below [fabric]")
    }
}
