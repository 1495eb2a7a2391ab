import QuloudDaemon
import QuloudDatabases
import QuloudEventLogs
import QuloudPresentation
import QuloudSearch
import QuloudServices
import QuloudSharing

@testable import quloud

/// The documents in docs/reference, made from what the program itself goes by.
enum Reference {
    static func commands() -> String {
        var text = header("Commands", "`quloud help` shows the same, and so do the manual pages: `man quloud-backup`.")
        text += "```\n" + HelpCommand.text(on: nil) + "```\n"
        for definition in CommandDefinition.all {
            text += "\n## quloud \(definition.name)\n\n```\n\(definition.help)\n```\n"
        }
        return text
    }

    static func exitCodes() -> String {
        var text = header("Exit codes", "What the status says with which a command ends.")
        text += "| code | meaning | when, and what helps |\n|---|---|---|\n"
        for status in ExitStatus.all { text += "| \(status.code) | \(status.meaning) | \(plain(status.details)) |\n" }
        return text
    }

    static func configuration() -> String {
        var text = header("Configuration", plain(ConfigurationTemplate.introduction))
        for section in ConfigurationKey.sections {
            text += "## [\(section.name)]\n\n\(plain(section.documentation))\n\n"
            text += table(ConfigurationKey.all.filter { $0.section == section.name }, withEnvironment: true)
        }
        for list in ConfigurationList.all {
            text += "## [[\(list.section)]]\n\n\(plain(list.documentation))\n\n"
            text += table(list.keys, withEnvironment: false)
        }
        return text
    }

    private static func table(_ keys: [ConfigurationKey], withEnvironment: Bool) -> String {
        var text =
            withEnvironment
            ? "| key, default, variable | meaning |\n|---|---|\n" : "| key, default | meaning |\n|---|---|\n"
        for key in keys {
            let variable = withEnvironment ? "<br>`\(key.environmentName)`" : ""
            text += "| `\(key.name) = \(key.text(key.defaultValue))`\(variable) | \(plain(key.documentation)) |\n"
        }
        return text + "\n"
    }

    /// What each command answers with `--json`.
    static let answers: [(command: String, reports: [Any.Type])] = [
        ("init", [NewNode.self]), ("recover", [RecoverReport.self]), ("key list", [VaultReport.self]),
        ("key rotate", [RotateReport.self]), ("invite", [InviteReport.self, FriendReport.self]),
        ("join", [NewNode.self]),
        ("friends", [FriendsReport.self]), ("grant", [FriendReport.self]), ("leave", [LeaveReport.self]),
        ("holdings extend", [ExtensionReport.self]), ("holdings unlock", [UnlockReport.self]),
        ("hub move", [FriendsReport.self]), ("members export", [MemberExport.self]),
        ("backup", [BackupReport.self]), ("backup --dry-run", [EstimateReport.self]),
        ("snapshots", [SnapshotReport.self]), ("ls", [EntryReport.self]),
        ("find", [EntryReport.self, FindReport.self]),
        ("stats", [StatisticsReport.self]), ("plan", [PlanReport.self]),
        ("diff", [EntryReport.self, CompareReport.self]),
        ("restore", [RestoreReport.self]), ("database add", [DatabaseSet.self]),
        ("database list", [DatabaseReport.self]), ("database versions", [DatabaseVersionReport.self]),
        ("database restore", [DatabaseRestoreReport.self]), ("database drill", [DatabaseDrillReport.self]),
        ("forget", [ForgetReport.self]),
        ("forget --policy", [ForgetByRuleReport.self]), ("undelete", [UndeleteReport.self]),
        ("prune", [PruneReport.self]), ("audit", [AuditReport.self]), ("audit --card", [CardReport.self]),
        ("accept", [AcceptReport.self]), ("friends lost", [DeclareLostReport.self]),
        ("status --if-lost", [IfLostReport.self]),
        ("heal", [HealReport.self]), ("drill", [DrillReport.self]), ("pause", [PauseReport.self]),
        ("log append", [LogAppendReport.self]), ("log list", [LogReport.self]), ("log verify", [LogVerifyReport.self]),
        ("log prove", [LogProofReport.self]), ("log check", [ProvenEventReport.self]), ("log trim", [LogReport.self]),
        ("resume", [PauseReport.self]), ("status", [StatusReport.self]), ("page", [PageInvitation.self]),
        ("events", [JournalEvent.self]), ("notify test", [NotifyTestReport.self]), ("holdings", [HoldingsReport.self]),
        ("scrub", [ScrubReport.self]), ("node drain", [DrainReport.self]), ("reload", [ReloadReport.self]),
        ("migrate", [MigrationReport.self]),
        ("export", [BackupReport.self]), ("import", [ImportReport.self]), ("doctor", [Finding.self]),
        ("custody log", [CustodyEntryReport.self]), ("custody verify", [CustodyReport.self]),
        ("pointer show", [PointerReport.self]),
        ("share", [NewShareReport.self]), ("share end", [EndedShareReport.self]), ("shares", [ShareReport.self]),
        ("open", [RestoreReport.self]), ("contact", [ContactReport.self]),
        ("vault create", [VaultReport.self]), ("vault list", [VaultReport.self]), ("vault trust", [TrustReport.self]),
        ("vault entitle", [TrustReport.self]), ("vault request", [VaultOfferReport.self]),
        ("vault transfer", [VaultOfferReport.self]), ("vault open", [OpenedVaultReport.self]),
        ("vault index", [TextIndexReport.self]), ("vault ask", [PassagesReport.self]),
        ("requests", [KeyRequestReport.self]), ("requests veto", [TrustReport.self]),
        ("releases", [KeyReleaseReport.self]),
    ]
    /// Those that answer with what they were asked for, and no report.
    static let withoutReport: Set = ["dump", "mount", "metrics", "version", "completions", "help"]

    static func json(_ fields: ReportFields) -> String {
        var text = header(
            "JSON output",
            """
            With `--json` a command writes its result to standard output, one object on each line, and errors to standard error: \
            `{"error", "hint", "code"}`, where the code is the [exit status](exit-codes.md). Names that end with `At` are milliseconds since \
            1970, those with `Seconds` and `Bytes` say what they count. Fields marked with ? may be missing. New versions add \
            fields: skip those that you do not know.
            """)
        text += "| command | answers with |\n|---|---|\n"
        var shown: [ReportFields.Report] = []
        for (command, types) in answers {
            let names = types.map { "\($0)" }
            for report in names.flatMap(fields.family) where !shown.contains(report) { shown.append(report) }
            text += "| `quloud \(command)` | \(names.map(link).joined(separator: ", then ")) |\n"
        }
        for report in shown {
            text += "\n## \(report.name)\n\n"
            if report.fields.isEmpty {
                text += "No fields: it was done.\n"
            } else {
                text += "| field | | meaning |\n|---|---|---|\n"
            }
            for field in report.fields {
                let type = fields.resolved(field.type, in: report.name).map(link) ?? kind(of: field.type)
                let isList = field.type.hasPrefix("[") && !field.type.contains(":")
                let mark = field.type.hasSuffix("?") ? "?" : ""
                text +=
                    "| `\(field.name)`\(mark) | \(isList ? "list of " : "")\(type) | \(plain(field.meaning).replacing("nil", with: "missing")) |\n"
            }
        }
        return text
    }

    private static func link(_ report: String) -> String {
        "[\(report)](#\(report.lowercased().filter { $0 != "." }))"
    }

    private static func kind(of type: String) -> String {
        switch type.filter({ !"[]?".contains($0) }) {
        case "Int", "Int64", "Int32", "UInt32", "UInt64", "Double": "number"
        case "Bool": "true or false"
        case let type where type.contains(":"): "object"
        default: "text"
        }
    }

    private static func header(_ title: String, _ words: String) -> String {
        """
        <!-- Made by ReferenceTests: QULOUD_WRITE_REFERENCE=1 scripts/test ReferenceTests -->
        # \(title)

        \(words)


        """
    }

    /// Text in which no character means anything to Markdown.
    private static func plain(_ text: String) -> String {
        text.reduce(into: "") { result, character in
            if "\\*_<>[]|`#".contains(character) { result.append("\\") }
            result.append(character)
        }
    }
}
