import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation

/// `quloud sets`: lists the backup sets, and parses the actions that change them.
struct SetsCommand: Command {
    private static let keys = [
        "schedule": "schedule", "exclude": "excludes", "exclude-file": "exclude_file", "tag": "tags", "dump": "dumps",
        "to": "to",
    ]
    private static let everywhere = "@everywhere"
    private static let editOptions = [
        Option("add-path", value: "PATH", isRepeatable: true), Option("remove-path", value: "PATH", isRepeatable: true),
        Option("remove-exclude", value: "PATTERN", isRepeatable: true),
        Option("unset", value: "KEY", isRepeatable: true),
    ]
    private static let options =
        [
            Option("schedule", value: "WHEN"),
            Option("exclude", letter: "e", value: "PATTERN", isRepeatable: true, isRaw: true),
            Option("exclude-file", value: "FILE", isRaw: true), Option("tag", value: "WORD", isRepeatable: true),
            Option("dump", value: "URL", isRepeatable: true), Option("to", value: "DESTINATION", isRepeatable: true),
            KeySettings.option, Option("dry-run", letter: "n"),
        ] + RetentionOptions.options

    static let definition = CommandDefinition(
        name: "sets", summary: "add, change or list the backup sets that run on a schedule",
        options: options + editOptions,
        help: """
            Usage: quloud sets [list]
                   quloud sets add NAME PATH... [options]
                   quloud sets edit NAME [options]
                   quloud sets rename NAME NEW_NAME
                   quloud sets suspend NAME
                   quloud sets resume NAME
                   quloud sets remove NAME
                   quloud sets password URL < FILE

            A backup set is a group of folders with a name, a schedule and a retention policy. These commands
            change its [[backup]] section in node.toml, keep the file's comments, and reload the daemon, which
            backs up a new scheduled set right away. Without a --keep option, every snapshot is kept. Removing
            a set stops its backups and keeps its snapshots. password saves the password for the user and
            server of a --dump URL, from standard input; empty input removes it.

            A renamed set keeps its snapshots. A suspended set is not backed up by its schedule, and status
            says so. A set goes to every store and to the members, unless --to names its destinations. A new
            destination also gets the set's earlier snapshots; a dropped one keeps them until they are pruned.

            Options:
              --schedule WHEN     for example "daily 2:30am", "sat-sun 09:00", "every 6 hours", a crontab
                                  line, or "manual" (default for a new set: "\(AddSetCommand.usualSchedule)")
              --to DESTINATION    a store's name, or @members; may be repeated, and replaces the earlier
                                  choice; @everywhere restores the default
              --exclude PATTERN, -e   add an exclude pattern; may be repeated
              --exclude-file FILE   read more patterns from FILE at each backup
              --tag WORD          add a tag for the set's snapshots; may be repeated
              --dump URL          add a database, such as postgresql://quloud@/shop or
                                  mariadb://backup@db.example/wiki; may be repeated, and replaces PATH
            \(RetentionOptions.help)
              --option KEY=VALUE, -o   set any other key of [[backup]]; see `quloud config example`
              --dry-run, -n       only show how much would go to each destination, and whether it fits

            Options for edit:
              --add-path PATH     add a folder or file; may be repeated
              --remove-path PATH   stop backing up a folder or file; may be repeated
              --remove-exclude PATTERN
                                  remove an exclude pattern; may be repeated
              --unset KEY         remove a key such as tags or keep.daily; may be repeated

            Examples:
              quloud sets add documents ~/Documents ~/Pictures --keep-daily 7 --keep-monthly 12
              quloud sets edit documents --schedule "every 6 hours" --exclude "*.tmp"
              quloud sets edit documents -o exclude_caches=true
              quloud sets add films ~/Films --to usb
              quloud sets remove documents
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.nextIfAny("ACTION") ?? "list"
        guard ["list", "add", "edit", "rename", "suspend", "resume", "remove", "password"].contains(action) else {
            throw arguments.unknown(action: action)
        }
        if action != "edit" { try arguments.refuse(editOptions.map(\.name), with: action) }
        if action != "add", action != "edit" { try arguments.refuse(options.map(\.name), with: action) }
        if action == "list" { return SetsCommand() }
        if action == "password" { return DumpPasswordCommand(url: try arguments.next("URL")) }
        let name = try arguments.next("NAME")
        if action == "remove" { return RemoveSetCommand(name: name) }
        if action == "rename" { return RenameSetCommand(name: name, newName: try arguments.next("NEW_NAME")) }
        if action == "suspend" || action == "resume" {
            return try EditSetCommand(name, arguments, isSuspended: action == "suspend")
        }
        var settings = try KeySettings(arguments, options: keys, keys: ConfigurationKey.backupKeys)
        settings.words.merge(try RetentionOptions.settings(arguments)) { $1 }
        if let schedule = settings.words["schedule"]?.first?.lowercased(),
            ["manual", "none", "never"].contains(schedule)
        {
            settings.words["schedule"] = [""]
        }
        if let to = settings.words["to"], to.contains(everywhere) {
            guard to.count == 1 else {
                throw UsageError(
                    "--to \(everywhere) cannot be combined with other destinations", hint: arguments.helpHint)
            }
            settings.words["to"] = []
        }
        guard settings.words["name"] == nil, settings.words["paths"] == nil else {
            throw UsageError(
                "--option cannot set name or paths",
                hint: "use `quloud sets rename`, or --add-path and --remove-path")
        }
        if action == "edit" { return try EditSetCommand(name, settings, arguments) }
        let first = settings.words["dumps"] == nil ? [try arguments.nextPath("PATH")] : []
        let paths = try KeySettings.texts(first + arguments.paths("PATH"))
        return AddSetCommand(name: name, paths: paths, settings: settings, isDry: arguments.flag("dry-run"))
    }

    func run(_ session: Session) async throws {
        let sets = try session.existingNode().configuration.backups.map(ConfiguredSet.init)
        guard !sets.isEmpty else {
            return session.output.note("no backup sets; run `quloud sets add NAME PATH` to add one")
        }
        let hasChoice = sets.contains { $0.to != nil }
        var table = Table(
            [("set", .left), ("schedule", .left), ("keep", .left)] + (hasChoice ? [("to", .left)] : []) + [
                ("paths", .left)
            ])
        for set in sets {
            let schedule = (set.schedule ?? "manual") + (set.isSuspended == true ? " (suspended)" : "")
            let to = hasChoice ? [set.to?.joined(separator: ", ") ?? "everywhere"] : []
            table.add([set.name, schedule, set.keep ?? "all"] + to + [set.paths.joined(separator: ", ")])
        }
        let copies = await session.copiesOfSets()
        session.output.list(sets, text: ([table.text] + copies).joined(separator: "\n"))
    }
}
