import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud friends`: who may use the broker.
enum FriendsCommand {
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
                        restored without the member is first copied to other holders; if that fails, the member
                        is not removed. Other members lose access to their replicas on that machine, so ask its
                        operator to run `quloud node drain` first
            lost        declare an offline holder lost, so that your replicas on it are replaced now instead of
                        after [audit] grace. Works on any node. NAME can also be a label or a node id prefix
            admit       let a friend's new machine read its own backups from this node for seven days, also
                        while the broker is off. `quloud recover --from` prints its NODE-ID. Prints the
                        addresses to give to that friend

            Options:
              --force             remove the member immediately, even if it is a co-host or has the only
                                  replicas of your data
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
        case "list": return OperationCommand(FriendsRequest(), result: { $0.text(.current) })
        case "rename":
            let request = RenameFriendRequest(try arguments.next("NAME"), to: try arguments.next("NEW-NAME"))
            return OperationCommand(request, result: { $0.text(.current) })
        case "remove":
            let request = RemoveFriendRequest(try arguments.next("NAME"), isForced: arguments.flag("force"))
            return OperationCommand(request, result: { $0.removalText })
        case "lost": return OperationCommand(DeclareLostRequest(try arguments.next("NAME")), result: { $0.text })
        case "admit":
            let request = AdmitRequest(try arguments.next("NODE-ID").stripped, withdraws: arguments.flag("withdraw"))
            return OperationCommand(request, result: { $0.text(.current) })
        case let other: throw arguments.unknown(action: other)
        }
    }
}
