import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudDatabases
import QuloudEventLogs
import QuloudJobs
import QuloudMembership
import QuloudPresentation
import QuloudRooms
import QuloudRuntime
import QuloudSearch
import QuloudServices
import QuloudSharing

@testable import quloud

/// Generates the documents in docs/reference from the program's own definitions.
enum Reference {
    static func commands() -> String {
        var text = header(
            "Commands",
            "The same text is available from `quloud help` and in the manual pages, such as `man quloud-backup`.")
        text += "```\n" + HelpCommand.fullText + "```\n"
        for definition in CommandDefinition.all {
            text += "\n## quloud \(definition.name)\n\n```\n\(definition.help)\n```\n"
        }
        return text
    }

    static func exitCodes() -> String {
        var text = header("Exit codes", "Every command exits with one of these codes.")
        text += "| Code | Meaning | Causes and remedies |\n|---|---|---|\n"
        for status in ExitStatus.all { text += "| \(status.code) | \(status.meaning) | \(cell(status.details)) |\n" }
        return text
    }

    static func configuration() -> String {
        var text = header("Configuration", markdown(ConfigurationTemplate.introduction))
        for section in ConfigurationKey.shownSections {
            text += "## [\(section.name)]\n\n\(markdown(section.documentation))\n\n"
            text += table(section.keys, withEnvironment: true)
        }
        for list in ConfigurationList.all {
            text += "## [[\(list.section)]]\n\n\(markdown(list.documentation))\n\n"
            text += table(list.keys.map(\.shown), withEnvironment: false)
        }
        text += "## Older names\n\nThese names and their variables keep working, and JSON output uses them.\n\n"
        text += "| Older name | Key |\n|---|---|\n"
        for key in ConfigurationKey.all + ConfigurationList.all.flatMap(\.keys) where key.spellings.count > 1 {
            text += "| `\(key.title)` | `\(key.shown.title)` |\n"
        }
        return text
    }

    private static func table(_ keys: [ConfigurationKey], withEnvironment: Bool) -> String {
        var text =
            withEnvironment
            ? "| Key, default and environment variable | Description |\n|---|---|\n"
            : "| Key and default | Description |\n|---|---|\n"
        for key in keys {
            let variable = withEnvironment ? "<br>`\(key.environmentName)`" : ""
            text += "| `\(key.name) = \(key.text(key.defaultValue))`\(variable) | \(cell(key.documentation)) |\n"
        }
        return text + "\n"
    }

    /// The reports that each command prints with `--json`.
    static let answers: [(command: String, reports: [Any.Type])] = [
        ("init", [NewNode.self]), ("recover", [RecoverReport.self]), ("key list", [VaultReport.self]),
        ("key rotate", [RotateReport.self]), ("invite", [InviteReport.self, FriendReport.self]),
        ("join", [NewNode.self]),
        ("friends", [FriendsReport.self]), ("quota", [FriendReport.self]), ("leave", [LeaveReport.self]),
        ("holdings extend", [ExtensionReport.self]), ("holdings unlock", [UnlockReport.self]),
        ("hub status", [HubStatus.self]), ("hub offer", [HubStatus.self]), ("hub add", [HubStatus.self]),
        ("hub remove", [HubStatus.self]), ("hub takeover", [SuccessionReport.self]),
        ("hub follow", [SuccessionReport.self]),
        ("hub move", [FriendsReport.self]), ("members export", [MemberExport.self]),
        ("sets", [ConfiguredSet.self]), ("sets add", [ConfiguredSet.self]), ("sets edit", [ConfiguredSet.self]),
        ("sets remove", [ConfiguredSet.self]),
        ("notify", [ConfiguredChannel.self]), ("notify add", [ConfiguredChannel.self]),
        ("notify remove", [ConfiguredChannel.self]),
        ("config get", [SettingReport.self]), ("config set", [SettingReport.self]),
        ("config unset", [SettingReport.self]), ("config check", [ConfigurationCheckReport.self]),
        ("backup", [BackupReport.self]), ("backup --dry-run", [EstimateReport.self]),
        ("snapshots", [SnapshotReport.self]), ("ls", [EntryReport.self]),
        ("find", [EntryReport.self, FindReport.self]),
        ("stats", [StatisticsReport.self]), ("plan", [PlanReport.self]),
        ("convert", [ConversionReport.self, RotateReport.self]),
        ("diff", [EntryReport.self, CompareReport.self]),
        ("restore", [RestoreReport.self]), ("restore --dry-run", [RestorePreviewReport.self]),
        ("database add", [DatabaseSet.self]),
        ("database list", [DatabaseReport.self]), ("database versions", [DatabaseVersionReport.self]),
        ("database restore", [DatabaseRestoreReport.self]), ("database drill", [DatabaseDrillReport.self]),
        ("forget", [ForgetReport.self]),
        ("forget --policy", [ForgetByRuleReport.self]), ("undelete", [UndeleteReport.self]),
        ("rewrite", [RewriteReport.self]),
        ("restores", [UndoableRestore.self]), ("restores undo", [UndoReport.self]),
        ("restore --delete --dry-run", [RestoreChangesReport.self]),
        ("prune", [PruneReport.self]), ("audit", [AuditReport.self]), ("audit --card", [CardReport.self]),
        ("accept", [AcceptReport.self]), ("friends lost", [DeclareLostReport.self]),
        ("strangers", [StrangerStatus.self]),
        ("friends admit", [AdmitReport.self]), ("status --if-lost", [IfLostReport.self]),
        ("delegate", [DelegatesReport.self]), ("delegate add", [GivenTokenReport.self]),
        ("delegate revoke", [GivenTokenReport.self]), ("delegate decline", [DelegatesReport.self]),
        ("repair", [HealReport.self]), ("drill", [DrillReport.self]), ("pause", [PauseReport.self]),
        ("log append", [LogAppendReport.self]), ("log list", [LogReport.self]), ("log verify", [LogVerifyReport.self]),
        ("log prove", [LogProofReport.self]), ("log check", [ProvenEventReport.self]), ("log trim", [LogReport.self]),
        ("resume", [PauseReport.self]), ("status", [StatusReport.self]), ("page", [PageInvitation.self]),
        ("events", [JournalEvent.self]), ("notify test", [NotifyTestReport.self]), ("holdings", [HoldingsReport.self]),
        ("scrub", [ScrubReport.self]), ("node drain", [DrainReport.self]), ("reload", [ReloadReport.self]),
        ("operations", [OperationReport.self]), ("operations pause", [RunningOperation.self]),
        ("operations resume", [RunningOperation.self]), ("operations cancel", [RunningOperation.self]),
        ("migrate", [MigrationReport.self]),
        ("stores", [StoreStatus.self]), ("holdings export", [HandBackReport.self]),
        ("export", [BackupReport.self]), ("import", [ImportReport.self]), ("doctor", [Finding.self]),
        ("custody log", [CustodyEntryReport.self]), ("custody verify", [CustodyReport.self]),
        ("pointer show", [PointerReport.self]),
        ("share", [NewShareReport.self]), ("share end", [EndedShareReport.self]), ("shares", [ShareReport.self]),
        ("open", [RestoreReport.self]), ("contact", [ContactReport.self]),
        ("vault create", [VaultReport.self]), ("vault list", [VaultReport.self]), ("vault trust", [TrustReport.self]),
        ("vault entitle", [TrustReport.self]), ("vault request", [VaultOfferReport.self, JobAccessReport.self]),
        ("vault transfer", [VaultOfferReport.self]), ("vault open", [OpenedVaultReport.self]),
        ("vault index", [TextIndexReport.self]), ("vault ask", [PassagesReport.self]),
        ("requests", [KeyRequestReport.self]), ("requests veto", [TrustReport.self]),
        ("releases", [KeyReleaseReport.self, JobReleaseReport.self]), ("vault history", [AskedQuestion.self]),
        ("token create", [TokenReport.self]), ("token list", [TokenReport.self]), ("token revoke", [TokenReport.self]),
        ("worker enrol", [WorkerReport.self]), ("worker approve", [WorkerReport.self]),
        ("worker list", [WorkerReport.self]), ("worker revoke", [RevocationReport.self]),
        ("job allow", [JobPolicyReport.self]), ("job list", [JobReport.self]), ("job run", [ProvenJob.self]),
        ("job verify", [ProvenJob.self]), ("model fetch", [FetchedModel.self]),
        ("profile set", [ProfileReport.self]), ("profile list", [ProfileReport.self]),
        ("room create", [RoomReport.self]), ("room list", [RoomReport.self]), ("room show", [RoomReport.self]),
        ("room tally", [RoomReport.self]), ("room join", [RoomReport.self]), ("room open", [RoomReport.self]),
        ("room answer", [RoomAnswerReport.self]), ("room close", [RoomReport.self]),
        ("room cancel", [RoomReport.self]), ("room result", [RoomResultReport.self]),
        ("room verify", [RoomResultReport.self]),
        ("table put", [TableReport.self]), ("table query", [TableSumReport.self]),
        ("table list", [TableReport.self]), ("table drop", [DroppedTableReport.self]),
        ("bfv setup", [BFVSetupReport.self]), ("bfv check", [BFVReport.self]),
    ]
    /// Commands that print the requested content instead of a report.
    static let withoutReport: Set = ["dump", "mount", "metrics", "version", "completions", "help"]

    static func json(_ fields: ReportFields) -> String {
        var text = header(
            "JSON output",
            """
            With `--json`, a command writes its result to standard output, one JSON object per line. Errors go to \
            standard error as `{"error", "hint", "code"}`, where `code` is the [exit code](exit-codes.md). \
            The [errors of jobs](../spec/protocol/jobs.md) also have `name`, `expected` and `found`. \
            The [errors of rooms and tables](room-errors.md) also have `name` and `party`.

            Fields whose names end in `At` are times in milliseconds since 1970-01-01 UTC. Names that end in \
            `Seconds` or `Bytes` give the unit. Fields marked with ? may be missing. Later versions may add fields, \
            so ignore any that you do not recognize.
            """)
        text += "| Command | Output |\n|---|---|\n"
        var shown: [ReportFields.Report] = []
        for (command, types) in answers {
            let names = types.map { "\($0)" }
            for report in names.flatMap(fields.family) where !shown.contains(report) { shown.append(report) }
            text += "| `quloud \(command)` | \(names.map(link).joined(separator: ", then ")) |\n"
        }
        for report in shown {
            text += "\n## \(report.name)\n\n"
            if report.fields.isEmpty {
                text += "This report has no fields; it only confirms success.\n"
            } else {
                text += "| Field | Type | Description |\n|---|---|---|\n"
            }
            for field in report.fields {
                let type = fields.resolved(field.type, in: report.name).map(link) ?? kind(of: field.type)
                let isList = field.type.hasPrefix("[") && !field.type.contains(":")
                let mark = field.type.hasSuffix("?") ? "?" : ""
                let meaning = cell(description(of: field))
                text += "| `\(field.name)`\(mark) | \(isList ? "array of " : "")\(type) | \(meaning) |\n"
            }
        }
        return text
    }

    /// The field's comment in JSON terms: a nil property is left out of the object.
    private static func description(of field: ReportFields.Field) -> String {
        let text = field.meaning.replacing("`nil`", with: "nil").replacing("nil", with: "missing")
        return field.meaning.hasPrefix("nil") || field.meaning.hasPrefix("`nil`") ? "M" + text.dropFirst() : text
    }

    private static func link(_ report: String) -> String {
        "[\(report)](#\(report.lowercased().filter { $0 != "." }))"
    }

    private static func kind(of type: String) -> String {
        switch type.filter({ !"[]?".contains($0) }) {
        case "Int", "Int64", "Int32", "UInt16", "UInt32", "UInt64", "Double": "number"
        case "Bool": "boolean"
        case let type where type.contains(":"): "object"
        default: "string"
        }
    }

    private static func header(_ title: String, _ introduction: String) -> String {
        """
        <!-- Generated by ReferenceTests: QULOUD_WRITE_REFERENCE=1 scripts/test ReferenceTests -->
        # \(title)

        \(introduction)


        """
    }

    /// Keeps code spans and escapes everything else that Markdown would interpret, including an unpaired backtick.
    private static func markdown(_ text: String) -> String {
        let parts = text.split(separator: "`", omittingEmptySubsequences: false)
        var result = ""
        for (index, part) in parts.enumerated() {
            if index.isMultiple(of: 2) {
                result += escaped(part)
            } else if index + 1 < parts.count {
                result += "`\(part)`"
            } else {
                result += "\\`" + escaped(part)
            }
        }
        return result
    }

    /// In a table, "|" ends the cell even inside a code span.
    private static func cell(_ text: String) -> String {
        markdown(text).replacing("|", with: "\\|")
    }

    private static func escaped(_ text: Substring) -> String {
        text.reduce(into: "") { result, character in
            if "\\*_<>[]#".contains(character) { result.append("\\") }
            result.append(character)
        }
    }
}
