import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud forget`: snapshots that are not needed any more.
struct ForgetCommand: Command {
    var snapshots: [SnapshotSelector] = []
    /// Forgets by the rules of these sets instead; all for none.
    var sets: [String]?
    var isDry = false

    static let definition = CommandDefinition(
        name: "forget", summary: "remove snapshots from the history",
        options: [Option("policy"), Option("dry-run")],
        help: """
            Usage: quloud forget SNAPSHOT...
                   quloud forget --policy [SET...] [--dry-run]

            Removes snapshots from the history. Their data stays on your peers until `quloud prune` releases
            it. Until then, and for some days afterwards, `quloud undelete` can bring them back. SNAPSHOT is
            an id from `quloud snapshots`, a prefix of one, "latest" or SET@latest.

            Options:
              --policy            apply each set's retention policy (keep = { ... } in the configuration),
                                  and show why each remaining snapshot is kept
              --dry-run           with --policy, only show which snapshots would be forgotten

            Examples:
              quloud forget 3f9c 8b1f
              quloud forget --policy --dry-run
            """
    ) { arguments throws(UsageError) in
        let isDry = arguments.flag("dry-run")
        if arguments.flag("policy") {
            var sets: [String] = []
            while let set = try arguments.nextIfAny("SET") { sets.append(set) }
            return ForgetCommand(sets: sets, isDry: isDry)
        }
        guard !isDry else {
            throw UsageError(
                "--dry-run applies only to `quloud forget --policy`",
                hint: "remove --dry-run; if you forget the wrong snapshot, `quloud undelete` brings it back")
        }
        var snapshots = [SnapshotSelector(try arguments.next("SNAPSHOT"))]
        while let more = try arguments.nextIfAny("SNAPSHOT") { snapshots.append(SnapshotSelector(more)) }
        return ForgetCommand(snapshots: snapshots)
    }
}

extension ForgetCommand {
    func run(_ session: Session) async throws {
        if let sets {
            let report = try await session.perform(ForgetByRuleRequest(sets: sets, isDry: isDry))
            if isDry { return session.output.result(report, text: report.text(.current)) }
            return try session.conclude(report, text: report.text(.current), report.shortfall)
        }
        let report = try await session.perform(ForgetRequest(snapshots: snapshots.map(\.text)))
        try session.conclude(report, text: report.text(.current), report.shortfall)
    }
}
