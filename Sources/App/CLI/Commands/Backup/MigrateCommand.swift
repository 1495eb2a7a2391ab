import QuloudConfiguration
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
        name: "migrate", summary: "import snapshots from restic, Borg or Quloud 0.1",
        options: [
            Option("set", value: "NAME"), Option("program", value: "FILE"), Option("password-file", value: "FILE"),
            Option("host", value: "NAME"), Option("path", value: "PATH", isRaw: true), Option("scratch", value: "DIR"),
            Option("method", value: "METHOD"), Option("no-pin"), Option("dry-run", letter: "n"),
        ],
        help: """
            Usage: quloud migrate restic [REPOSITORY] --set NAME [options]
                   quloud migrate borg [REPOSITORY] --set NAME [options]
                   quloud migrate quloud-0.1 OLD.toml --program OLD-BINARY [options]

            Imports snapshots, oldest first, with their times, hosts, paths and tags. Each is verified against
            the source, which is never modified. Run the command again to resume: it skips snapshots that are
            already imported. An imported snapshot never replaces one that Quloud made as "latest".

            The password is read from the program's usual variables (RESTIC_PASSWORD_FILE, BORG_PASSCOMMAND
            and so on); otherwise Quloud prompts for it. REPOSITORY defaults to RESTIC_REPOSITORY or
            BORG_REPO. Exits with status 3 if some snapshots could not be imported or have too few replicas.

            Options:
              --set NAME          backup set to import the snapshots into
              --program FILE      the restic, Borg or Quloud 0.1 executable (default for restic and Borg:
                                  found in PATH)
              --password-file FILE
                                  read the repository's password from FILE
              --host NAME         import only snapshots of this host
              --path PATH         import only snapshots of this path
              --scratch DIR       where to mount or extract each snapshot (default: the data directory)
              --method METHOD     "mount" or "extract" (default: mount, unless that would lose metadata)
              --no-pin            let the set's retention policy forget imported snapshots
              --dry-run, -n       list the snapshots and their sizes without importing them

            Examples:
              quloud migrate restic /srv/restic --set photos --dry-run
              quloud migrate borg ssh://nas.example/./borg --set photos --host attic
              quloud migrate quloud-0.1 /etc/quloud-0.1/node.toml --program /opt/quloud-0.1
            """
    ) { arguments throws(UsageError) in
        let word = try arguments.next("a source (restic, borg or quloud-0.1)")
        guard let kind = MigrationSource.Kind(rawValue: word) else {
            throw UsageError("migrate: unknown source \"\(word)\"", hint: "use restic, borg or quloud-0.1")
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
                "the configuration has no backup set named \(options.set); "
                    + "using the default vault and replication factor")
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
                throw UsageError("--method: unknown method \"\(word)\"", hint: "use mount or extract")
            }
        }
        (host, path) = (arguments.value("host"), arguments.values("path").first)
        (pins, isDry) = (!arguments.flag("no-pin"), arguments.flag("dry-run"))
    }
}
