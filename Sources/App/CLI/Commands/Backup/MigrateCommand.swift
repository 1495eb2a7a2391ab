import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud migrate`: imports the history of restic, Borg or the first release.
struct MigrateCommand: Command {
    var source: MigrationSource
    var options: Migration.Options

    /// The other program needs the keys, cache and rights of whoever typed the command.
    var worksAsNode: Bool { false }

    static let definition = CommandDefinition(
        name: "migrate", summary: "import snapshots from restic, Borg or the first release of Quloud",
        options: [
            Option("set", value: "NAME"), Option("program", value: "FILE"), Option("password-file", value: "FILE"),
            Option("host", value: "NAME"), Option("path", value: "PATH", isRaw: true), Option("scratch", value: "DIR"),
            Option("method", value: "METHOD"), Option("no-pin"), Option("dry-run"),
        ],
        help: """
            Usage: quloud migrate restic [REPOSITORY] --set NAME [options]
                   quloud migrate borg [REPOSITORY] --set NAME [options]
                   quloud migrate quloud-0.1 OLD.toml --program OLD-BINARY [options]

            Imports snapshots, oldest first, with their times, hosts, paths and tags. Each is verified
            against the source, which is never written to. Run it again to resume: it skips what it has
            imported. An imported snapshot never becomes "latest" in place of one that Quloud made.

            The password comes from the program's usual variables (RESTIC_PASSWORD_FILE, BORG_PASSCOMMAND
            and so on), or is asked for. Without REPOSITORY, RESTIC_REPOSITORY or BORG_REPO is used.
            Exit status 3: some snapshots could not be imported, or lack copies.

            Options:
              --set NAME          the backup set that the snapshots join
              --program FILE      the other program (default: found in PATH)
              --password-file FILE
                                  a file with the repository's password
              --host NAME         only snapshots of this host
              --path PATH         only snapshots of this path
              --scratch DIR       where a snapshot is mounted or extracted (default: the data directory)
              --method METHOD     "mount" or "extract" (default: mount, unless that would lose metadata)
              --no-pin            let the set's retention policy forget imported snapshots
              --dry-run           list the snapshots and their sizes, and import nothing

            Examples:
              quloud migrate restic /srv/restic --set photos --dry-run
              quloud migrate borg ssh://nas.example/./borg --set photos --host attic
              quloud migrate quloud-0.1 /etc/quloud-0.1/node.toml --program /opt/quloud-0.1
            """
    ) { arguments throws(UsageError) in
        let word = try arguments.next("the program: restic, borg or quloud-0.1")
        guard let kind = MigrationSource.Kind(rawValue: word) else {
            throw UsageError("migrate does not know \"\(word)\"", hint: "write restic, borg or quloud-0.1")
        }
        var source = MigrationSource(
            kind, at: kind == .firstRelease ? try arguments.next("OLD.toml") : try arguments.nextIfAny("REPOSITORY"))
        (source.program, source.scratch) = (arguments.value("program"), arguments.value("scratch"))
        source.passwordFile = arguments.value("password-file")
        if kind == .firstRelease { _ = try arguments.required("program", called: "OLD-BINARY") }
        return MigrateCommand(
            source: source, options: try Migration.Options(arguments, needsSet: kind != .firstRelease))
    }

    func run(_ session: Session) async throws {
        let configuration = try session.existingNode().configuration
        func absolute(_ path: String?) -> String? {
            path.map { session.paths.absolute($0, from: session.paths.workingDirectory) }
        }
        var source = source
        (source.program, source.scratch) = (absolute(source.program), absolute(source.scratch))
        source.passwordFile = absolute(source.passwordFile)
        if source.kind == .firstRelease { source.location = absolute(source.location) }
        if !options.set.isEmpty, !configuration.backups.contains(where: { $0.name == options.set }) {
            session.output.note(
                "the configuration has no [[backup]] called \(options.set): using the default vault and quorum")
        }
        let report = try await session.watching { [source] reporter in
            try await QuloudNode.migrate(
                from: source, options, configuration: configuration, environment: session.environment,
                logger: reporter.logger()
            ) { reporter.show($0) }
        }
        try session.conclude(report, text: report.text(.current), report.shortfall)
    }
}

extension Migration.Options {
    fileprivate init(_ arguments: Arguments, needsSet: Bool) throws(UsageError) {
        self.init()
        if needsSet || arguments.flag("set") {
            set = try arguments.required("set", called: "NAME").text
            if let complaint = SnapshotNotes.complaint(aboutName: set) {
                throw UsageError("--set: \"\(set)\" \(complaint)", hint: arguments.helpHint)
            }
        }
        if let word = arguments.value("method") {
            method = ImportRule.Method(rawValue: word)
            guard method != nil else {
                throw UsageError("--method: \"\(word)\" is unknown", hint: "write mount or extract")
            }
        }
        (host, path) = (arguments.value("host"), arguments.values("path").first)
        (pins, isDry) = (!arguments.flag("no-pin"), arguments.flag("dry-run"))
    }
}
