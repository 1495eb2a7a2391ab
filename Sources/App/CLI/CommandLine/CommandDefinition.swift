/// How a command is called, what it takes, and what its help says.
struct CommandDefinition: Sendable {
    let name: String
    /// One line for the list of commands.
    let summary: String
    /// Its own options, without the global ones.
    let options: [Option]
    /// Written by hand; the global options are added.
    let help: String
    let parse: @Sendable (inout Arguments) throws(UsageError) -> any Command

    /// All commands, in the order of the help.
    static let all: [CommandDefinition] = [
        InitCommand.definition, RecoverCommand.definition, KeyCommand.definition, NodeCommand.definition,
        InviteCommand.definition, JoinCommand.definition, FriendsCommand.definition, GrantCommand.definition,
        LeaveCommand.definition,
        HubCommand.definition, MembersCommand.definition,
        BackupCommand.definition, SnapshotsCommand.definition, ListCommand.definition, FindCommand.definition,
        StatisticsCommand.definition, PlanCommand.definition,
        DiffCommand.definition, RestoreCommand.definition, DumpCommand.definition, MountCommand.definition,
        DatabaseCommand.definition,
        ShareCommand.definition, SharesCommand.definition, OpenCommand.definition, ContactCommand.definition,
        VaultCommand.definition, RequestsCommand.definition, ReleasesCommand.definition,
        ForgetCommand.definition, UndeleteCommand.definition, AcceptCommand.definition, PruneCommand.definition,
        AuditCommand.definition,
        HealCommand.definition, DrillCommand.definition, LogCommand.definition, PauseCommand.definition,
        PauseCommand.resumeDefinition,
        StatusCommand.definition, PageCommand.definition, EventsCommand.definition, MetricsCommand.definition,
        NotifyCommand.definition, CustodyCommand.definition, PointerCommand.definition,
        HoldingsCommand.definition,
        ScrubCommand.definition, ReloadCommand.definition,
        ExportCommand.definition, ImportCommand.definition, MigrateCommand.definition,
        DoctorCommand.definition,
        VersionCommand.definition, CompletionsCommand.definition, HelpCommand.definition,
    ]

    static func named(_ name: String) -> CommandDefinition? { all.first { $0.name == name } }
}
