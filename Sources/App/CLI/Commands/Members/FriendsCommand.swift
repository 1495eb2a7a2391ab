import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud friends`: who may use the broker.
struct FriendsCommand: Command {
    static let definition = CommandDefinition(
        name: "friends", summary: "list, rename or remove members of the network",
        options: [Option("force"), Option("withdraw")],
        help: """
            Usage: quloud friends [list]
                   quloud friends rename NAME NEW-NAME
                   quloud friends remove NAME [--force]
                   quloud friends lost NAME
                   quloud friends admit NODE-ID [--withdraw]

            Lists the members of the network, and whether the path to each is direct or relayed by the broker.
            Run rename and remove on the broker host.

            rename      change a member's name
            remove      revoke a member's login, or cancel an invitation. Any of your data that could not be
                        restored without the member is first copied to other peers; if that fails, the member
                        is not removed. Other members lose access to their copies on that machine, so ask its
                        operator to run `quloud node drain` first
            lost        declare an offline peer lost, so that your copies on it are replaced now instead of
                        after [audit] grace. Works on any node. NAME can also be a label or a node id prefix
            admit       let a friend's new machine read its own backups from this node for seven days, also
                        while the broker is off. `quloud recover --from` prints its NODE-ID. Prints the
                        addresses to give to that friend

            Options:
              --force             remove the member immediately, even if it is a co-host or has the only
                                  copies of your data
              --withdraw          end the admission of NODE-ID now

            Examples:
              quloud friends
              quloud friends rename garden garden-shed
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.nextIfAny("ACTION") ?? "list"
        if action != "remove" { try arguments.refuse(["force"], with: action) }
        if action != "admit" { try arguments.refuse(["withdraw"], with: action) }
        switch action {
        case "list": return FriendsCommand()
        case "rename":
            return RenameFriendCommand(name: try arguments.next("NAME"), newName: try arguments.next("NEW-NAME"))
        case "remove": return RemoveFriendCommand(name: try arguments.next("NAME"), isForced: arguments.flag("force"))
        case "lost": return DeclareLostCommand(name: try arguments.next("NAME"))
        case "admit": return AdmitCommand(node: try arguments.next("NODE-ID"), withdraws: arguments.flag("withdraw"))
        case let other: throw UsageError("friends: unknown action \"\(other)\"", hint: arguments.helpHint)
        }
    }

    func run(_ session: Session) async throws {
        let report = try await session.perform(FriendsRequest())
        session.output.result(report, text: report.text(.current))
    }
}

struct RenameFriendCommand: Command {
    var name: String
    var newName: String

    func run(_ session: Session) async throws {
        let report = try await session.perform(RenameFriendRequest(name, to: newName))
        session.output.result(report, text: report.text(.current))
    }
}

struct DeclareLostCommand: Command {
    var name: String

    func run(_ session: Session) async throws {
        let report = try await session.perform(DeclareLostRequest(name))
        session.output.result(report, text: report.text)
    }
}

struct AdmitCommand: Command {
    var node: String
    var withdraws = false

    func run(_ session: Session) async throws {
        let report = try await session.perform(AdmitRequest(node.stripped, withdraws: withdraws))
        session.output.result(report, text: report.text(.current))
    }
}

struct RemoveFriendCommand: Command {
    var name: String
    var isForced = false

    func run(_ session: Session) async throws {
        let report = try await session.perform(RemoveFriendRequest(name, isForced: isForced))
        session.output.result(report, text: report.removalText)
    }
}
