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
        ("init", [NewNode.self]), ("recover", [RecoverReport.self]), ("recover --without", [GiveUpSourcesReport.self]),
        ("key list", [VaultReport.self]),
        ("fix", [FixReport.self]), ("key rotate", [RotateReport.self]), ("key sheet", [BlankSheet.self]),
        ("invite", [InviteReport.self, FriendReport.self]),
        ("join", [NewNode.self]), ("join --recover", [RecoverReport.self]), ("friends remove", [FriendReport.self]),
        ("friends", [FriendsReport.self]), ("quota", [FriendReport.self]), ("leave", [LeaveReport.self]),
        ("holdings extend", [ExtensionReport.self]), ("holdings unlock", [UnlockReport.self]),
        ("hub status", [HubStatus.self]), ("hub offer", [HubStatus.self]), ("hub add", [HubStatus.self]),
        ("hub remove", [HubStatus.self]), ("hub takeover", [SuccessionReport.self]),
        ("hub follow", [SuccessionReport.self]),
        ("hub move", [FriendsReport.self]), ("members export", [MemberExport.self]),
        ("sets", [ConfiguredSet.self]), ("sets add", [ConfiguredSet.self]), ("sets edit", [ConfiguredSet.self]),
        ("sets remove", [ConfiguredSet.self]), ("sets add --dry-run", [SetForecastReport.self]),
        ("sets edit --dry-run", [SetForecastReport.self]),
        ("notify", [ConfiguredChannel.self]), ("notify add", [ConfiguredChannel.self]),
        ("notify remove", [ConfiguredChannel.self]),
        ("config get", [SettingReport.self]), ("config set", [SettingReport.self]),
        ("config unset", [SettingReport.self]), ("config check", [ConfigurationCheckReport.self]),
        ("backup", [BackupReport.self]), ("backup --dry-run", [EstimateReport.self]),
        ("snapshots", [SnapshotReport.self]), ("ls", [EntryReport.self]),
        ("find", [EntryReport.self]),
        ("stats", [StatisticsReport.self]), ("plan", [PlanReport.self]),
        ("convert", [ConversionReport.self, RotateReport.self]),
        ("diff", [EntryReport.self]),
        ("restore", [RestoreReport.self]), ("restore --dry-run", [EntryReport.self, RestorePreviewReport.self]),
        ("database add", [DatabaseSet.self]),
        ("database list", [DatabaseReport.self]), ("database versions", [DatabaseVersionReport.self]),
        ("database restore", [DatabaseRestoreReport.self]), ("database drill", [DatabaseDrillReport.self]),
        ("forget", [ForgetReport.self]), ("forget --prune", [PruneReport.self]),
        ("node retire", [DrainReport.self]),
        ("forget --policy", [ForgetByRuleReport.self]), ("undelete", [UndeleteReport.self]),
        ("rewrite", [RewriteReport.self]),
        ("restores", [UndoableRestore.self]), ("restores undo", [UndoReport.self]),
        ("restore --delete --dry-run", [EntryReport.self, RestoreChangesReport.self]),
        ("prune", [PruneReport.self]), ("audit", [AuditReport.self]), ("audit --card", [CardReport.self]),
        ("accept", [AcceptReport.self]), ("friends lost", [DeclareLostReport.self]),
        ("strangers", [StrangerStatus.self]),
        ("friends admit", [AdmitReport.self]), ("status --if-lost", [IfLostReport.self]),
        ("delegate", [DelegatesReport.self]), ("delegate add", [GivenTokenReport.self]),
        ("delegate revoke", [GivenTokenReport.self]), ("delegate decline", [DelegatesReport.self]),
        ("repair", [HealReport.self]), ("drill", [DrillReport.self, RehearsalReport.self]),
        ("pause", [PauseReport.self]),
        ("log append", [LogAppendReport.self]), ("log list", [LogReport.self]), ("log verify", [LogVerifyReport.self]),
        ("log prove", [LogProofReport.self]), ("log check", [ProvenEventReport.self]), ("log trim", [LogReport.self]),
        ("resume", [PauseReport.self]), ("status", [StatusReport.self]), ("page", [PageInvitation.self]),
        ("events", [[JournalEvent].self]), ("notify test", [[NotifyTestReport].self]),
        ("holdings", [HoldingsReport.self]),
        ("scrub", [ScrubReport.self]), ("node drain", [DrainReport.self]), ("reload", [ReloadReport.self]),
        ("operations", [OperationReport.self]), ("operations pause", [RunningOperation.self]),
        ("operations resume", [RunningOperation.self]), ("operations cancel", [RunningOperation.self]),
        ("migrate", [MigrationReport.self]),
        ("stores", [StoreStatus.self]), ("holdings export", [HandBackReport.self]),
        ("stores room", [StoreRoomReport.self, MadeRoomReport.self]),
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

    static func outputSchema(_ fields: ReportFields) throws -> String {
        try OutputSchema(fields: fields).text(of: answers.map { ($0.command, $0.reports.map { "\($0)" }) })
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
