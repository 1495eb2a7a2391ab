import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud restore`: a snapshot, or a part of it, into a folder.
struct RestoreCommand: Command {
    var snapshot: SnapshotSelector
    /// Empty: everything.
    var paths: [RawText] = []
    var to: RawText
    var overwrite = false
    var isAll = false
    var includes: [RawText] = []
    var excludes: [RawText] = []
    var isDry = false
    var deletes = false
    var isUndoable = false
    var forgoesUndo = false
    var assumesExcludes = false
    var mapsOwners = false
    /// One more disk or bucket to read from.
    var place: String?
    var storeOptions = StoreOptions()

    static let definition = CommandDefinition(
        name: "restore", summary: "restore files from a snapshot",
        options: [
            Option("to", letter: "t", value: "DIR", isRaw: true, alias: "target"), Option("overwrite"), Option("all"),
            Option("include", letter: "i", value: "PATTERN", isRepeatable: true, isRaw: true),
            Option("exclude", letter: "e", value: "PATTERN", isRepeatable: true, isRaw: true),
            Option("dry-run", letter: "n"), Option("delete"), Option("undoable"), Option("owners", value: "HOW"),
            Option("from", value: "PLACE"), Option("no-undo"), Option("assume-excludes"),
        ] + StoreOptions.source,
        help: """
            Usage: quloud restore SNAPSHOT [PATH...] --to DIR [options]
                   quloud restore --all --to DIR [options]

            Downloads and verifies files, and writes them below DIR under their full original paths; "--to /"
            restores in place. Identical files that already exist are not downloaded, so you can resume an
            interrupted restore by running it again. A file appears under its name only when it is complete.
            Exits with status 3 if the snapshot lacks files that its backup could not read.

            SNAPSHOT is an id from `quloud snapshots`, a prefix of one, "latest", the name of a backup set, or
            SET@TIME. If you give paths, "latest" and a set's name mean the newest snapshot that contains them.

            Options:
              --to DIR, -t        folder to restore into; created if it does not exist (alias: --target)
              --all               restore the newest snapshot of every backup set, and of every folder
                                  that was backed up outside a set; where they overlap, each file comes
                                  from the newest snapshot that has it, unless a newer one shows that it
                                  was deleted or moved. Not with patterns or --delete
              --overwrite         replace existing files that differ (default: report and skip them), and
                                  restore the mode, owner and times of existing files and folders. Replaced
                                  files are kept for an undo (see `quloud restores`); if the disk cannot
                                  keep them, the restore warns and goes on
              --delete            also remove files that the snapshot's backup would have saved, and did
                                  not find. They are kept for an undo
              --assume-excludes   with --delete, for a snapshot that does not record what its backup
                                  excluded: assume today's configuration and the --exclude patterns
              --undoable          always make the restore undoable, and fail if that is impossible
              --no-undo           do not keep the files that --overwrite replaces
              --include PATTERN, -i   restore only matching files and folders; may be repeated. A pattern
                                  that starts with "/" matches full paths, and any other one at every depth
              --exclude PATTERN, -e   skip matching files and folders; may be repeated
              --owners HOW        "numbers" (default) keeps the saved user and group ids; "names" uses the
                                  ids that the saved names have on this machine
              --dry-run, -n       only show what would be restored, and name what would be replaced or
                                  deleted; -v lists each entry
              --from PLACE        read first from a disk that a friend handed back, or from any own store
                                  that is not configured; what it lacks comes from the usual places
            \(StoreOptions.sourceHelp)

            Examples:
              quloud restore latest --to /srv/restored
              quloud restore 3f9c /home/ada/Documents --to /
              quloud restore photos@yesterday --include '*.jpg' --to /srv/restored --dry-run
              quloud restore --all --to /
            """
    ) { arguments throws(UsageError) in
        let owners = arguments.value("owners") ?? "numbers"
        guard ["numbers", "names"].contains(owners) else {
            throw UsageError("--owners must be \"numbers\" or \"names\"", hint: arguments.helpHint)
        }
        try arguments.refuseBoth("from", "dry-run")
        try arguments.refuseBoth("no-undo", "undoable")
        try arguments.refuseBoth("no-undo", "delete")
        if arguments.flag("assume-excludes"), !arguments.flag("delete") {
            throw UsageError("--assume-excludes is for --delete", hint: arguments.helpHint)
        }
        let (place, storeOptions) = (arguments.value("from"), try StoreOptions(arguments, isOwn: false))
        try storeOptions.require(among: [place ?? ""], arguments)
        if arguments.flag("all") {
            try arguments.refuse(["include", "exclude", "delete"], with: "--all")
            guard try arguments.nextPathIfAny("SNAPSHOT") == nil else {
                throw UsageError("--all cannot be combined with a snapshot or paths", hint: arguments.helpHint)
            }
            return RestoreCommand(
                snapshot: .latest, to: try arguments.required("to", called: "DIR"),
                overwrite: arguments.flag("overwrite"), isAll: true, isDry: arguments.flag("dry-run"),
                isUndoable: arguments.flag("undoable"), forgoesUndo: arguments.flag("no-undo"),
                mapsOwners: owners == "names", place: place,
                storeOptions: storeOptions)
        }
        let snapshot = SnapshotSelector(try arguments.next("SNAPSHOT"))
        let paths = try arguments.paths("PATH")
        return RestoreCommand(
            snapshot: snapshot, paths: paths, to: try arguments.required("to", called: "DIR"),
            overwrite: arguments.flag("overwrite"), includes: arguments.values("include"),
            excludes: arguments.values("exclude"), isDry: arguments.flag("dry-run"), deletes: arguments.flag("delete"),
            isUndoable: arguments.flag("undoable"), forgoesUndo: arguments.flag("no-undo"),
            assumesExcludes: arguments.flag("assume-excludes"),
            mapsOwners: owners == "names",
            place: place, storeOptions: storeOptions)
    }
}

extension RestoreCommand {
    func run(_ session: Session) async throws {
        _ = try session.existingNode(else: noNode)
        // A daemon that does not know `all` has to fail, not to restore one snapshot.
        var request = RestoreRequest(
            snapshot: isAll ? "--all" : snapshot.text, paths: paths.map(session.expanded),
            directory: session.workingDirectory,
            target: session.absolute(to),
            overwrite: overwrite)
        request.all = isAll
        request.mapsOwners = mapsOwners
        let selection = RestoreSelection(
            request, includes: includes.map(session.expanded), excludes: excludes.map(session.expanded))
        if deletes || isUndoable && !isDry { return try await mirror(selection, session) }
        if isDry { return try await preview(selection, session) }
        let report =
            if overwrite, !forgoesUndo {
                try await perform(OverwriteRequest(selection), session)
            } else if includes.isEmpty, excludes.isEmpty {
                try await perform(request, session)
            } else {
                try await perform(FilteredRestoreRequest(selection), session)
            }
        try session.conclude(report, text: report.text(.current) + report.deletion(.current), report.shortfall)
    }

    /// It names no `quloud init`, whose new phrase would open none of the backups.
    private var noNode: Failure {
        Failure(
            .notFound, "cannot restore yet: this machine has no node, and so no keys and no list of snapshots",
            hint: "first run `quloud recover --from \(Wording.argument(place ?? "DISK-OR-BUCKET"))` with "
                + "your recovery phrase, or see `quloud help recover` for backups with friends; if there is a node, "
                + "specify its file with --config FILE")
    }

    private func perform<Wanted: Operation>(_ operation: Wanted, _ session: Session) async throws -> Wanted.Report {
        guard let place else { return try await session.performWithRightsOfRoot(operation) }
        let (source, configuration) = (
            try storeOptions.source(at: place, session), try session.existingNode().configuration
        )
        return try await session.watching { reporter in
            await QuloudNode.awaitOwnBroker(configuration)
            return try await QuloudNode.perform(
                operation, reading: source, configuration: configuration, logger: reporter.logger()
            ) { reporter.show($0) }
        }
    }

    private func mirror(_ selection: RestoreSelection, _ session: Session) async throws {
        var request = UndoableRestoreRequest(selection, deletes: deletes)
        request.assumesExclusions = assumesExcludes
        let output = session.output
        guard isDry else {
            let report = try await perform(request, session)
            return try session.conclude(
                report, text: report.text(.current) + report.deletion(.current), report.shortfall)
        }
        var changes = RestoreChangesRequest(request, isByRoot: ProcessUser.hasRightsOfRoot)
        changes.listsReplaced = listsReplaced(session)
        let report = try await session.list(changes) { entries in
            for entry in entries { output.result(entry, text: Self.line(of: entry)) }
        }
        output.result(report, text: report.text)
    }

    private func preview(_ selection: RestoreSelection, _ session: Session) async throws {
        let output = session.output
        var request = RestorePreviewRequest(selection, lists: session.options.verbosity > 0)
        request.listsReplaced = listsReplaced(session)
        let report = try await session.list(request) { entries in
            for entry in entries { output.result(entry, text: Self.line(of: entry)) }
        }
        output.result(report, text: report.text(.current))
    }

    /// Scripts that read JSON get no lines that they have not asked for.
    private func listsReplaced(_ session: Session) -> Bool { !session.options.json || session.options.verbosity > 0 }

    private static func line(of entry: EntryReport) -> String {
        let action = entry.change.map { $0 == .removed ? "would delete " : "would replace " } ?? ""
        return action + SafeText.line(entry.path.text)
    }
}
