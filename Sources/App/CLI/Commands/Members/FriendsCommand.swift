import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud friends`: who may use the broker.
struct FriendsCommand: Command {
    static let definition = CommandDefinition(
        name: "friends", summary: "list the friends at your broker, rename one, or let one go",
        options: [Option("force")],
        help: """
            Usage: quloud friends
                   quloud friends rename NAME NEW-NAME
                   quloud friends remove NAME [--force]
                   quloud friends lost NAME

            Lists the machines that joined the broker of this node.

            remove      ends the friend's login, or takes an invitation back. If some of your data could
                        not be restored without the friend, it is copied to other holders first; if
                        that fails, nothing is removed. Other members lose access to their copies on
                        that machine, so ask the friend to run "quloud node drain" beforehand
            lost        declares an offline holder gone for good, so that your copies on it are replaced
                        now and not after [audit] grace. Works on every machine. NAME may also be a
                        label or the beginning of a node id

            Options:
              --force             removes the friend at once, even if it has the only copies

            Examples:
              quloud friends
              quloud friends rename garden garden-shed
            """
    ) { arguments throws(UsageError) in
        switch try arguments.nextIfAny("ACTION") {
        case nil: return FriendsCommand()
        case "rename":
            return RenameFriendCommand(name: try arguments.next("NAME"), newName: try arguments.next("NEW-NAME"))
        case "remove": return RemoveFriendCommand(name: try arguments.next("NAME"), isForced: arguments.flag("force"))
        case "lost": return DeclareLostCommand(name: try arguments.next("NAME"))
        case let other?: throw UsageError("friends does not know \"\(other)\"", hint: arguments.helpHint)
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

struct RemoveFriendCommand: Command {
    var name: String
    var isForced = false

    func run(_ session: Session) async throws {
        let report = try await session.perform(RemoveFriendRequest(name, isForced: isForced))
        session.output.result(report, text: report.removalText)
    }
}
