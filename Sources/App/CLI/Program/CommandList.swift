/// The one list of commands.
extension CommandDefinition {
    /// What most people need, in the order in which they need it.
    static let everyday: [CommandDefinition] = [
        InitCommand.definition, StoresCommand.definition, InviteCommand.definition, JoinCommand.definition,
        SetsCommand.definition,
        BackupCommand.definition, StatusCommand.definition, SnapshotsCommand.definition, RestoreCommand.definition,
        RecoverCommand.definition,
    ]

    static let groups: [(title: String, commands: [CommandDefinition])] = [
        (
            "History",
            [
                ListCommand.definition, FindCommand.definition, DiffCommand.definition, DumpCommand.definition,
                MountCommand.definition, StatisticsCommand.definition, PageCommand.definition,
                RestoresCommand.definition, RewriteCommand.definition,
            ]
        ),
        (
            "Maintain",
            [
                AuditCommand.definition, HealCommand.definition, DrillCommand.definition, ForgetCommand.definition,
                PruneCommand.definition, UndeleteCommand.definition, AcceptCommand.definition, KeyCommand.definition,
                PlanCommand.definition, OperationsCommand.definition,
            ]
        ),
        (
            "Members",
            [
                FriendsCommand.definition, GrantCommand.definition, HoldingsCommand.definition, ScrubCommand.definition,
                LeaveCommand.definition, HubCommand.definition, MembersCommand.definition, DelegateCommand.definition,
                StrangersCommand.definition,
            ]
        ),
        (
            "Node",
            [
                NodeCommand.definition, ConfigCommand.definition, NotifyCommand.definition, ReloadCommand.definition,
                PauseCommand.definition, PauseCommand.resumeDefinition,
                DoctorCommand.definition,
                EventsCommand.definition, MetricsCommand.definition,
            ]
        ),
        (
            "Sharing",
            [
                ShareCommand.definition, SharesCommand.definition, OpenCommand.definition, ContactCommand.definition,
                VaultCommand.definition, RequestsCommand.definition, ReleasesCommand.definition, JobCommand.definition,
                WorkerCommand.definition,
            ]
        ),
        (
            "Data",
            [
                DatabaseCommand.definition, LogCommand.definition, TokenCommand.definition, CustodyCommand.definition,
                PointerCommand.definition,
                ExportCommand.definition, ImportCommand.definition, MigrateCommand.definition,
                ConvertCommand.definition,
            ]
        ),
        (
            "Other",
            [
                ProfileCommand.definition, RoomCommand.definition, TableCommand.definition, BFVCommand.definition,
                ModelCommand.definition, VersionCommand.definition, CompletionsCommand.definition,
                HelpCommand.definition,
            ]
        ),
    ]

    /// All commands, in the order of the help.
    static let all = everyday + groups.flatMap(\.commands)

    /// Other names: restic's and Borg's, and the manual's terms.
    static let aliases = [
        "check": "audit", "repair": "heal", "quota": "grant", "peers": "friends", "extract": "restore", "ui": "page",
    ]

    static func named(_ name: String) -> CommandDefinition? { all.first { $0.name == aliases[name] ?? name } }
}
