import QuloudCore
import QuloudDaemon
import QuloudServices

/// `quloud leave`: goes from the friend that this node joined.
struct LeaveCommand: Command {
    var isForced = false

    static let definition = CommandDefinition(
        name: "leave", summary: "leave the friend whom you joined",
        options: [Option("force")],
        help: """
            Usage: quloud leave [--force]

            Ends this node's login at the friend's broker. From then on it runs a broker of its own. While
            friends need chunks that are here, their nodes are told to move them away, and the command
            says how many are left: run it again later.

            Options:
              --force             now, whoever needs what; your own backups stay with the friends until
                                  their leases end, and your 24 words bring them back if you join again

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
            session.output.note("the friend was not told: \(failure.message)")
        }
        try await QuloudNode.forgetFabric(node.configuration, configurationFile: try session.existingFile())
        // A node that runs goes over to its own broker.
        do {
            _ = try await session.perform(ReloadRequest())
        } catch let failure as Failure where failure.kind == .notFound {}
        session.output.result(LeaveReport(), text: "this node has left, and runs a broker of its own again")
    }
}
