import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudServices

/// `quloud leave`: goes from the friend that this node joined.
struct LeaveCommand: Command {
    var isForced = false

    static let definition = CommandDefinition(
        name: "leave", summary: "leave the network that this node joined",
        options: [Option("force")],
        help: """
            Usage: quloud leave [--force]

            Revokes this node's login at the broker and switches the node to its own embedded broker. If members
            still need chunks that are stored here, the command instead asks their nodes to move them and
            reports how many are left; run it again later. It also refuses to leave while this node has
            snapshots that no own store has, or is a co-host of the broker.

            Options:
              --force             leave now, even if members need data stored here or this node has snapshots.
                                  Holders keep your backups until the leases expire; until then you can rejoin
                                  and recover them with your recovery phrase

            Examples:
              quloud leave
            """
    ) { arguments throws(UsageError) in LeaveCommand(isForced: arguments.flag("force")) }

    func run(_ session: Session) async throws {
        let node = try session.existingNode()
        do {
            _ = try await session.perform(LeaveRequest(isForced: isForced))
        } catch let failure as Failure where isForced {
            // The friend's machine may be gone, or have let this node go before.
            session.output.note("could not notify the broker host: \(failure.message)")
        }
        try await QuloudNode.forgetFabric(node.configuration, configurationFile: try session.existingFile())
        // A node that runs goes over to its own broker.
        try await session.reload()
        session.output.result(LeaveReport(), text: "left the network; this node now uses its own embedded broker")
    }
}
