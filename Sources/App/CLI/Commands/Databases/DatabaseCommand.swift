import QuloudCore
import QuloudDaemon
import QuloudDatabases
import QuloudPresentation
import QuloudServices

/// `quloud database`: what there is to do with databases.
enum DatabaseCommand {
    static let definition = CommandDefinition(
        name: "database", summary: "back up databases often, restore them, try whether they come back",
        options: [
            Option("every", value: "TIME"), Option("name", value: "NAME"), Option("at", value: "TIME"),
            Option("to", value: "PATH", isRaw: true), Option("all"), Option("overwrite"),
        ],
        help: """
            Usage: quloud database add PATH [--every TIME] [--name NAME]
                   quloud database list
                   quloud database versions DATABASE
                   quloud database restore DATABASE [--at TIME] --to PATH [--overwrite]
                   quloud database restore --all [--at TIME] --to DIR
                   quloud database drill [DATABASE...]

            Every backup finds SQLite databases by itself and takes each as it is between two
            transactions, while programs go on. DATABASE is its path, the end of that, or the name of
            a backup set that has no other.

            add         backs this one up by itself, more often: writes a [[backup]] into the
                        configuration, and has the running node go by it
            list        lists the databases in the newest snapshots
            versions    lists what can be restored of one
            restore     brings one back as a file. It gets its name when it was compared with what
                        was saved, and opened. Stop the program that uses it before you replace it
            drill       restores the newest version of each for a trial, from holders alone, and
                        removes it. The running node does it by itself, see [drill]

            With several, each is treated alone. Exit status 3: one of them failed.

            Options:
              --every TIME        add: how often, 5m at least (default: 15m)
              --name NAME         add: what to call the set (default: the name of the file)
              --at TIME           restore: as it was then: "yesterday 14:00", 2026-11-01T14:30
              --to PATH           restore: the file to write, or a folder for it
              --all               restore: all databases, each with its whole path below DIR
              --overwrite         restore: replace what is there

            Examples:
              quloud database add /srv/nextcloud/data/nextcloud.db
              quloud database restore nextcloud.db --at "yesterday 14:00" --to /tmp/nextcloud.db
              quloud database drill
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.next("ACTION")
        let homes = [
            "every": "add", "name": "add", "at": "restore", "to": "restore", "all": "restore", "overwrite": "restore",
        ]
        for (option, home) in homes.sorted(by: { $0.key < $1.key }) where arguments.flag(option) && action != home {
            throw UsageError("--\(option) belongs to database \(home)", hint: arguments.helpHint)
        }
        switch action {
        case "add":
            return AddDatabaseCommand(
                path: try arguments.nextPath("PATH"), pause: arguments.value("every") ?? "15m",
                name: arguments.value("name"))
        case "list": return ListDatabasesCommand()
        case "versions": return DatabaseVersionsCommand(database: try arguments.nextPath("DATABASE"))
        case "restore":
            let areAll = arguments.flag("all")
            return RestoreDatabaseCommand(
                database: areAll ? nil : try arguments.nextPath("DATABASE, or --all"),
                before: try arguments.moment("at")?.upperBound,
                to: try arguments.required("to", called: "PATH"), overwrite: arguments.flag("overwrite"))
        case "drill": return DrillDatabasesCommand(databases: try arguments.paths("DATABASE"))
        default: throw UsageError("database does not know \"\(action)\"", hint: arguments.helpHint)
        }
    }
}

struct AddDatabaseCommand: Command {
    var path: RawText
    var pause: String
    var name: String?

    func run(_ session: Session) async throws {
        let path = session.absolute(path)
        let schedule = "every \(pause)"
        guard Schedule(schedule) != nil else {
            throw UsageError("--every: \"\(pause)\" is no time from 5m on", hint: "write for example --every 15m")
        }
        let file = RawText(bytes: path.bytes.split(separator: UInt8(ascii: "/")).last ?? []).text
        let set = name ?? file.split(separator: ".").first.map(String.init) ?? file
        let sets = try session.existingNode().configuration.backups
        if let known = sets.first(where: { $0.paths.contains(path.text) }) {
            throw UsageError(
                "the set \(known.name) has it already",
                hint: "change its schedule in the configuration, then quloud reload")
        }
        if let problem = SnapshotNotes.complaint(aboutName: set) {
            throw UsageError("\"\(set)\" \(problem)", hint: "name the set yourself: --name NAME")
        }
        guard !sets.map(\.name).contains(set) else {
            throw UsageError("there is a backup set \(set) already", hint: "name the new one yourself: --name NAME")
        }
        let added = DatabaseSet(path: path, set: set, schedule: schedule)
        let isRunning = try await QuloudNode.add(added, to: try session.existingFile(), paths: session.paths) {
            _ = try await session.perform(ReloadRequest())
        }
        let next = isRunning ? "" : "; it begins when the node runs"
        try session.conclude(
            added, text: "\(path) is backed up \(schedule) from now on, as the set \(set)\(next)", nil)
    }
}

struct ListDatabasesCommand: Command {
    func run(_ session: Session) async throws {
        let reports = try await session.perform(DatabasesRequest())
        for report in reports where session.options.json { session.output.result(report, text: "") }
        session.output.text(reports.text(.current))
    }
}

struct DatabaseVersionsCommand: Command {
    var database: RawText

    func run(_ session: Session) async throws {
        let reports = try await session.perform(DatabaseVersionsRequest(database, from: session.workingDirectory))
        for report in reports where session.options.json { session.output.result(report, text: "") }
        session.output.text(reports.text(.current))
    }
}

struct RestoreDatabaseCommand: Command {
    /// nil for all.
    var database: RawText?
    var before: Timestamp?
    var to: RawText
    var overwrite = false

    func run(_ session: Session) async throws {
        let request = DatabaseRestoreRequest(
            database, from: session.workingDirectory, before: before?.milliseconds, to: session.absolute(to),
            overwrite: overwrite)
        let reports = try await session.performWithRightsOfRoot(request)
        for report in reports { try session.conclude(report, text: report.text(.current), nil) }
        try session.conclude(reports.shortfall)
    }
}

struct DrillDatabasesCommand: Command {
    var databases: [RawText] = []

    func run(_ session: Session) async throws {
        let reports = try await session.perform(DatabaseDrillRequest(databases, from: session.workingDirectory))
        for report in reports { try session.conclude(report, text: report.text(.current), nil) }
        try session.conclude(reports.shortfall)
    }
}
