/// The one list of commands.
extension CommandDefinition {
    /// What most people need, in the order in which they need it.
    static let everyday: [CommandDefinition] = [
        InitCommand.definition, StoresCommand.definition, InviteCommand.definition, JoinCommand.definition,
        SetsCommand.definition,
        BackupCommand.definition, StatusCommand.definition, SnapshotsCommand.definition, RestoreCommand.definition,
        RecoverCommand.definition,
    ]

    typealias Group = (title: String, commands: [CommandDefinition])

    static let groups: [Group] = [
        (
            "History",
            [
                ListCommand.definition, FindCommand.definition, DiffCommand.definition, DumpCommand.definition,
                MountCommand.definition, RestoresCommand.definition, ForgetCommand.definition, PruneCommand.definition,
                UndeleteCommand.definition, RewriteCommand.definition,
            ]
        ),
        (
            "Maintain",
            [
                AuditCommand.definition, HealCommand.definition, DrillCommand.definition, AcceptCommand.definition,
                KeyCommand.definition, PlanCommand.definition, ConvertCommand.definition, StatisticsCommand.definition,
                OperationsCommand.definition, FixCommand.definition,
            ]
        ),
        (
            "Network",
            [
                FriendsCommand.definition, GrantCommand.definition, HoldingsCommand.definition, ScrubCommand.definition,
                LeaveCommand.definition, HubCommand.definition, MembersCommand.definition, DelegateCommand.definition,
                StrangersCommand.definition,
            ]
        ),
        (
            "Node",
            [
                NodeCommand.definition, PageCommand.definition, ConfigCommand.definition, NotifyCommand.definition,
                ReloadCommand.definition, PauseCommand.definition, PauseCommand.resumeDefinition,
                DoctorCommand.definition, EventsCommand.definition, MetricsCommand.definition,
            ]
        ),
        (
            "Other",
            [
                DatabaseCommand.definition, MigrateCommand.definition, ExportCommand.definition,
                ImportCommand.definition, VersionCommand.definition, CompletionsCommand.definition,
                HelpCommand.definition,
            ]
        ),
    ]

    /// What backups do not need.
    static let extensions: [Group] = [
        (
            "Sharing",
            [
                ShareCommand.definition, SharesCommand.definition, OpenCommand.definition, ContactCommand.definition,
                VaultCommand.definition, RequestsCommand.definition, ReleasesCommand.definition,
            ]
        ),
        (
            "Logs",
            [LogCommand.definition, TokenCommand.definition, CustodyCommand.definition, PointerCommand.definition]
        ),
        (
            "Computing",
            [
                ModelCommand.definition, JobCommand.definition, WorkerCommand.definition, RoomCommand.definition,
                ProfileCommand.definition, TableCommand.definition, BFVCommand.definition,
            ]
        ),
    ]

    /// All commands, in the order of the help.
    static let all = everyday + (groups + extensions).flatMap(\.commands)

    /// Other names that help lists, such as restic's and Borg's.
    static let aliases = ["check": "audit", "peers": "friends", "extract": "restore", "ui": "page"]

    /// Names from earlier releases, which keep working and which help does not list.
    static let formerNames = ["heal": "repair", "grant": "quota"]

    static func named(_ name: String) -> CommandDefinition? {
        let current = aliases[name] ?? formerNames[name] ?? name
        return all.first { $0.name == current }
    }
}
