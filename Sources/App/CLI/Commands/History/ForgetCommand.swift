import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud forget`: snapshots that are not needed any more.
struct ForgetCommand: Command {
    var snapshots: [SnapshotSelector] = []
    /// Forgets by the rules of these sets instead; all for none.
    var sets: [String]?
    /// Applies to them instead of their own.
    var rule: KeepRule?
    var isDry = false
    var prunes = false

    static let definition = CommandDefinition(
        name: "forget", summary: "remove snapshots from the history",
        options: [Option("policy")] + RetentionOptions.options + [Option("dry-run", letter: "n"), Option("prune")],
        help: """
            Usage: quloud forget SNAPSHOT...
                   quloud forget --policy [SET...] [--dry-run]
                   quloud forget --keep-daily N [other --keep options] [SET...] [--dry-run]

            Removes snapshots from the history. Their data stays on your holders until `quloud prune` releases
            it. Until then, and for some days afterwards, `quloud undelete` can bring them back, unless a full
            disk or bucket has needed the space. SNAPSHOT is an id from `quloud snapshots`, a prefix of one,
            "latest" or SET@latest.

            The --keep options apply a policy once, to each SET. Without a SET they apply to every backup set,
            and to each group of other snapshots that have the same host and folders. The newest snapshot and
            pinned ones are always kept.

            Options:
              --policy            apply each set's retention policy (keep = { ... } in the configuration),
                                  and show why each remaining snapshot is kept
            \(RetentionOptions.help)
              --dry-run, -n       with a policy, only show which snapshots would be forgotten
              --prune             run `quloud prune` afterwards

            Examples:
              quloud forget 3f9c 8b1f
              quloud forget --policy --dry-run
              quloud forget photos --keep-daily 7 --keep-monthly 12 --prune
            """
    ) { arguments throws(UsageError) in
        let (isDry, prunes) = (arguments.flag("dry-run"), arguments.flag("prune"))
        let rule = try RetentionOptions.rule(arguments)
        guard rule == nil || !arguments.flag("policy") else {
            throw UsageError("--policy and the --keep options cannot be combined", hint: "use only one of them")
        }
        guard rule?.isEmpty != true else {
            throw UsageError("this policy has no rule, because every count is 0", hint: "use at least --keep-last 1")
        }
        if arguments.flag("policy") || rule != nil {
            return ForgetCommand(sets: try arguments.words("SET"), rule: rule, isDry: isDry, prunes: prunes)
        }
        guard !isDry else {
            throw UsageError(
                "--dry-run applies only to --policy and the --keep options",
                hint:
                    "remove --dry-run; if you forget the wrong snapshot, `quloud undelete` brings it back, unless a full store has deleted its data"
            )
        }
        var snapshots = [SnapshotSelector(try arguments.next("SNAPSHOT"))]
        while let more = try arguments.nextIfAny("SNAPSHOT") { snapshots.append(SnapshotSelector(more)) }
        return ForgetCommand(snapshots: snapshots, prunes: prunes)
    }
}

extension ForgetCommand {
    func run(_ session: Session) async throws {
        try await forget(session)
        if prunes, !isDry { try await PruneCommand().run(session) }
    }

    private func forget(_ session: Session) async throws {
        if let sets {
            let report =
                if let rule {
                    try await session.perform(ApplyPolicyRequest(rule, sets: sets, isDry: isDry))
                } else {
                    try await session.perform(ForgetByRuleRequest(sets: sets, isDry: isDry))
                }
            if isDry { return session.output.result(report, text: report.text(.current)) }
            return try session.conclude(report, text: report.text(.current), report.shortfall)
        }
        let report = try await session.perform(ForgetRequest(snapshots: snapshots.map(\.text)))
        try session.conclude(report, text: report.text(.current), report.shortfall)
    }
}
