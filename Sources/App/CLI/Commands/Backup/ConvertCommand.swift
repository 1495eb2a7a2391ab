import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud convert`: stores old data with the present redundancy, after showing the cost.
struct ConvertCommand: Command {
    let vault: String
    let isConfirmed: Bool

    static let definition = CommandDefinition(
        name: "convert", summary: "store existing snapshots with the current redundancy", options: [Option("yes")],
        help: """
            Usage: quloud convert [VAULT] [--yes]

            Shows the traffic and space needed to store the snapshots of VAULT (default: "default") with the
            current `replicas` and `pieces` settings. With --yes, it then gives the vault new keys and uploads
            the data again. Snapshots stay restorable meanwhile, and the node resumes after an interruption.
            Afterwards, run `quloud prune` to release the old chunks.

            Options:
              --yes               convert, unless holders or space are lacking

            Examples:
              quloud convert
              quloud convert photos --yes
            """
    ) { arguments throws(UsageError) in
        ConvertCommand(vault: try arguments.nextIfAny("VAULT") ?? KeyRing.usual, isConfirmed: arguments.flag("yes"))
    }

    func run(_ session: Session) async throws {
        let cost = try await session.perform(ConversionRequest(vault: vault))
        session.output.result(cost, text: cost.text)
        guard cost.chunks > 0 else { return }
        if let obstacle = cost.obstacle { throw obstacle }
        guard isConfirmed else { return session.output.note("nothing was changed; add --yes to convert") }
        let report = try await session.perform(RotateRequest(vault: vault, reseals: true))
        try session.conclude(report, text: report.text, report.loss)
    }
}
