import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudDatabases
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud database`: what there is to do with databases.
enum DatabaseCommand {
    static let definition = CommandDefinition(
        name: "database", summary: "back up, restore and test SQLite databases",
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

            Every backup detects SQLite databases and copies each one consistently, between two transactions,
            while its program keeps running. DATABASE is a database's path, the last part of that path, or the
            name of a backup set that contains only one database. For PostgreSQL and MariaDB, see Restore a
            dump in the manual.

            add         backs up a database on a separate, more frequent schedule: adds a [[backup]] section
                        to the configuration and reloads the daemon
            list        lists the databases in the newest snapshots
            versions    lists the versions of a database that can be restored
            restore     restores a database to a file. The file appears under its name only after it has
                        been verified against the backup and opened with SQLite. Stop the program that uses
                        a database before you replace it
            drill       restores the newest version of each database from holders alone, then deletes the
                        restored file. The daemon also does this automatically; see [drill] in the
                        configuration

            If one of several databases fails, the command continues with the others and exits with status 3.

            Options:
              --every TIME        add: interval between backups, at least 5m (default: 15m)
              --name NAME         add: name of the backup set (default: the file name up to the first dot)
              --at TIME           restore: the version at this time (for example "yesterday 14:00" or
                                  2026-11-01T14:30)
              --to PATH           restore: the file to write, or a folder to write it to
              --all               restore: all databases, each under its full path below DIR
              --overwrite         restore: replace existing files

            Examples:
              quloud database add /srv/nextcloud/data/nextcloud.db
              quloud database restore nextcloud.db --at "yesterday 14:00" --to /tmp/nextcloud.db
              quloud database drill
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.next("ACTION")
        let homes = [
            "every": ["add"], "name": ["add"], "at": ["restore"], "to": ["restore"], "all": ["restore"],
            "overwrite": ["restore"],
        ]
        try arguments.require(homes, for: action)
        switch action {
        case "add":
            return AddDatabaseCommand(
                path: try arguments.nextPath("PATH"), pause: arguments.value("every") ?? "15m",
                name: arguments.value("name"))
        case "list": return OperationCommand(DatabasesRequest(), list: { $0.text(.current) })
        case "versions": return DatabaseVersionsCommand(database: try arguments.nextPath("DATABASE"))
        case "restore":
            let areAll = arguments.flag("all")
            return RestoreDatabaseCommand(
                database: areAll ? nil : try arguments.nextPath("DATABASE or --all"),
                before: try arguments.moment("at")?.upperBound,
                to: try arguments.required("to", called: "PATH"), overwrite: arguments.flag("overwrite"))
        case "drill": return DrillDatabasesCommand(databases: try arguments.paths("DATABASE"))
        default: throw arguments.unknown(action: action)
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
        do throws(InputProblem) { _ = try Schedule(schedule) } catch {
            throw UsageError("--every: \"\(pause)\" \(error.complaint)", hint: "use a duration such as 15min")
        }
        let file = RawText(bytes: path.bytes.split(separator: UInt8(ascii: "/")).last ?? []).text
        let set = name ?? file.split(separator: ".").first.map(String.init) ?? file
        let sets = try session.existingNode().configuration.backups
        if let known = sets.first(where: { $0.paths.contains(path.text) }) {
            throw UsageError(
                "\(path) is already in the backup set \(known.name)",
                hint: "run `quloud sets edit \(Wording.argument(known.name)) --schedule \(Wording.argument(schedule))`")
        }
        if let problem = SnapshotNotes.complaint(aboutName: set) {
            throw UsageError("the set name \"\(set)\" \(problem)", hint: "choose another name with --name NAME")
        }
        guard !sets.map(\.name).contains(set) else {
            throw UsageError("a backup set named \(set) already exists", hint: "choose another name with --name NAME")
        }
        let added = DatabaseSet(path: path, set: set, schedule: schedule)
        let next = try await append(added, session).reload != nil ? "" : ", once the daemon is running"
        try session.conclude(
            added, text: "added the backup set \(set): \(path) will be backed up \(schedule)\(next)", nil)
    }

    /// Its retention policy suits a set that is backed up every few minutes.
    private func append(_ database: DatabaseSet, _ session: Session) async throws -> Session.Edited {
        let values: [String: ConfigurationValue] = [
            "name": .text(database.set), "paths": .list([try Self.checked(database.path)]),
            "schedule": .text(database.schedule), "keep.within": .text("2d"), "keep.daily": .number(30),
            "keep.monthly": .number(12),
        ]
        let entry = ConfigurationKey.backupKeys.compactMap { key in values[key.name].map { (key, key.text($0)) } }
        return try await session.edit { $0.append(entry) }
    }

    /// The path as text, if a database is there.
    private static func checked(_ path: RawText) throws -> String {
        guard let text = path.exactText else {
            throw Failure(
                .usage, "the path \(path) is not valid UTF-8",
                hint: "back up its folder instead; databases in it are detected automatically")
        }
        let start: [UInt8]
        do throws(Errno) {
            let file = try FileDescriptor.open(path.bytes, O_RDONLY | O_NONBLOCK)
            start = try file.read(at: 0, count: DatabaseFormat.headerCount)
        } catch {
            throw Failure(
                .notFound, "cannot read \(path): \(error.message)", hint: "specify a database that the node can read")
        }
        guard DatabaseFormat.isDatabase(start) else {
            throw Failure(
                .usage, "\(path) is not an SQLite database, or is encrypted",
                hint: "back up other databases with a dump command; see \"before\" in `quloud config example`")
        }
        return text
    }
}

struct DatabaseVersionsCommand: Command {
    var database: RawText

    func run(_ session: Session) async throws {
        let reports = try await session.perform(DatabaseVersionsRequest(database, from: session.workingDirectory))
        session.output.list(reports, text: reports.text(.current))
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
