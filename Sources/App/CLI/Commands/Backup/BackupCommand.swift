import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudOwner
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud backup`: one snapshot of the given folders and files, or one of each named set.
struct BackupCommand: Command {
    /// Or names of sets.
    var paths: [RawText]
    var areAll = false
    var label: String?
    var excludes: [RawText] = []
    var excludeFiles: [RawText] = []
    var caselessExcludes: [RawText] = []
    /// What the one path is called in the snapshot.
    var savedAs: RawText?
    var ignoresInodes = false
    /// nil: as configured.
    var chunking: ChunkingMethod?
    var forcesReading = false
    /// nil: the one that is there from the start.
    var vault: String?
    var tags: [RawText] = []
    /// A file with more paths, one in each line; "-" for standard input.
    var list: RawText?
    /// What standard input is saved as, instead of paths.
    var stream: RawText?
    /// A program and its arguments, whose output is saved instead of standard input.
    var producer: [RawText] = []
    var isDry = false
    /// What a disk is to carry, it carries whole.
    var inCopies = false

    /// A producer starts, and a device is opened, as the calling user; `run` changes the user afterwards.
    var worksAsNode: Bool { producer.isEmpty && device == nil }

    private var device: BlockDevice? { paths.count == 1 && list == nil && !isDry ? BlockDevice(paths[0]) : nil }

    static let definition = CommandDefinition(
        name: "backup", summary: "back up folders and files as a new snapshot",
        options: [
            Option("label", value: "TEXT"),
            Option("exclude", letter: "e", value: "PATTERN", isRepeatable: true, isRaw: true),
            Option("exclude-file", value: "FILE", isRepeatable: true, isRaw: true, alias: "exclude-from"),
            Option("chunking", value: "METHOD"), Option("force-read"), Option("ignore-inode"),
            Option("as", value: "NAME", isRaw: true),
            Option("iexclude", value: "PATTERN", isRepeatable: true, isRaw: true),
            Option("vault", value: "NAME"), Option("tag", value: "WORD", isRepeatable: true), Option("all"),
            Option("dry-run", letter: "n"), Option("files-from", value: "FILE", isRaw: true),
            Option("stdin", value: "NAME", isRaw: true), Option("stdin-from-command"),
            Option("stdin-filename", value: "NAME", isRaw: true),
        ],
        help: """
            Usage: quloud backup PATH... [options]
                   quloud backup SET... | --all
                   PROGRAM | quloud backup --stdin NAME
                   quloud backup [--stdin-filename NAME] --stdin-from-command -- PROGRAM [ARGUMENT...]

            Encrypts and uploads new and changed data, waits until holders have stored the required number of
            replicas, and records a snapshot. Exits with status 3 if some files could not be read, or if some
            data has too few replicas; the daemon then keeps looking for more holders.

            SET is the name of a backup set (see `quloud help sets`), which supplies the folders, excludes,
            before and after commands, and retention policy. For a path with the same name, write ./NAME.
            A block device that is the only PATH is saved as an image: /dev/sdb1 becomes /sdb1.img.

            Exclude patterns work like a .gitignore in each PATH: "*.tmp" and "cache/" match in every folder,
            "/build" and "a/b" are relative to PATH, "**" matches across folders, and "!keep.tmp" re-includes
            a file. A pattern that starts with "/" can also be an absolute path.

            Options:
              --all               back up every set in the configuration
              --label TEXT        add a description to the snapshot
              --exclude PATTERN, -e   exclude matching files, in addition to [owner] excludes; may be repeated
              --exclude-file FILE   read exclude patterns from FILE, one per line; may be repeated
                                  (alias: --exclude-from)
              --iexclude PATTERN   the same as --exclude, ignoring letter case
              --as NAME           save the one PATH under the path NAME, so that each new file system
                                  snapshot continues one history and unchanged files are not read
              --ignore-inode      judge files by size and modification time alone, for pools such as mergerfs
              --chunking METHOD   "content" or "fixed" (default: as configured)
              --force-read        read every file, even if its size and times are unchanged
              --vault NAME        encrypt with this vault's keys (default: "default"); the vault is created
                                  if it does not exist
              --tag WORD          add a tag to the snapshot; may be repeated
              --files-from FILE   read more paths from FILE, one per line and taken literally, without
                                  comments or wildcards; "-" means standard input
              --stdin NAME        save standard input as a file called NAME; empty input is an error
              --stdin-from-command   run PROGRAM and save its output; if it fails, no snapshot is
                                  made. Safer than a pipe, which hides the exit status
              --stdin-filename NAME
                                  file name for the output of PROGRAM (default: "stdin")
              --dry-run, -n       only show what would be saved; -v lists each file that would be read

            Examples:
              quloud backup ~/Documents
              quloud backup photos
              quloud backup /srv/photos /srv/music --label "before the move"
              quloud backup ~ --exclude "*.tmp" --exclude node_modules
              quloud backup --chunking fixed /var/lib/machines/disk.img
              pg_dump shop | quloud backup --stdin shop.sql --tag database
              quloud backup --stdin-filename shop.sql --stdin-from-command -- pg_dump shop
            """
    ) { arguments throws(UsageError) in
        let chunking = try arguments.setting("chunking", for: "owner.chunking").flatMap { ChunkingMethod(rawValue: $0) }
        var command = BackupCommand(
            paths: [], areAll: arguments.flag("all"), label: arguments.value("label"),
            excludes: arguments.values("exclude"), excludeFiles: arguments.values("exclude-file"), chunking: chunking,
            forcesReading: arguments.flag("force-read"), vault: arguments.value("vault"),
            tags: arguments.values("tag"), list: arguments.values("files-from").first,
            stream: arguments.values("stdin").first, isDry: arguments.flag("dry-run"))
        (command.caselessExcludes, command.savedAs) = (arguments.values("iexclude"), arguments.values("as").first)
        command.ignoresInodes = arguments.flag("ignore-inode")
        try command.takeProducer(from: &arguments)
        let hasOthers = command.areAll || command.list != nil || command.stream != nil
        if !hasOthers { command.paths = [try arguments.nextPath("a backup set, a PATH or --all")] }
        command.paths += try arguments.paths("PATH")
        if command.areAll, !command.paths.isEmpty || command.list != nil {
            throw UsageError(
                "--all cannot be combined with set names, paths or --files-from",
                hint: "remove --all, or back up the paths with a separate command")
        }
        if command.savedAs != nil, command.paths.count != 1 || hasOthers {
            throw UsageError("--as needs exactly one PATH", hint: "for several, use a set with read_from")
        }
        let isPiped = command.stream != nil
        if isPiped, command.isDry {
            throw UsageError(
                "--dry-run cannot be combined with --stdin or --stdin-from-command: it would consume the input",
                hint: "remove --dry-run")
        }
        if isPiped, !command.paths.isEmpty || command.areAll || command.list != nil {
            throw UsageError(
                "--stdin and --stdin-from-command cannot be combined with paths, --all or --files-from",
                hint: "back up the paths or sets with a separate command")
        }
        return command
    }
}

extension BackupCommand {
    private mutating func takeProducer(from arguments: inout Arguments) throws(UsageError) {
        let name = arguments.values("stdin-filename").first
        guard name == nil || stream == nil else {
            throw UsageError("--stdin and --stdin-filename both set the file name", hint: "use only one of them")
        }
        guard arguments.flag("stdin-from-command") else {
            guard name != nil else { return }
            throw UsageError("--stdin-filename needs --stdin-from-command", hint: "to back up a pipe, use --stdin NAME")
        }
        producer = [try arguments.nextPath("a PROGRAM after --stdin-from-command --")] + arguments.rest()
        stream = stream ?? name ?? "stdin"
    }

    private func startProducer(_ session: Session) throws -> InputProducer? {
        guard let program = producer.first else { return nil }
        // Without a node there is no point in starting it.
        _ = try session.existingNode()
        let started: InputProducer
        do throws(Errno) {
            started = try InputProducer.start(producer.map(\.bytes))
        } catch {
            throw Failure(
                .failed, "cannot start \(program): \(error.message)",
                hint: "give the program and each of its arguments as separate words after --")
        }
        try session.becomeUserOfNode()
        return started
    }

    func run(_ session: Session) async throws {
        if let device {
            try device.becomeStandardInput()
            try session.becomeUserOfNode()
            var streaming = self
            (streaming.paths, streaming.stream) = ([], device.imageName)
            if !tags.contains(RawText(Snapshot.deviceTag)) { streaming.tags.append(RawText(Snapshot.deviceTag)) }
            session.output.note("saving the content of \(paths[0]) as /\(device.imageName)")
            return try await streaming.run(session)
        }
        let producer = try startProducer(session)
        var paths = paths
        if let list { paths += try PathList.read(list, session) }
        let sets = try chosenSets(session)
        var request = BackupRequest(
            paths: paths.map(session.absolute), label: label ?? "", excludes: try patterns(session),
            chunking: chunking?.rawValue,
            forcesReading: forcesReading, vault: vault ?? KeyRing.usual)
        request.tags = tags.map(\.text)
        request.inCopies = inCopies
        request.caselessExcludes = caselessExcludes.isEmpty ? nil : caselessExcludes.map(session.expanded)
        (request.savedAs, request.ignoresInodes) = (savedAs.map(session.absolute), ignoresInodes ? true : nil)
        if isDry {
            let requests = sets.isEmpty ? [request] : sets.map { BackupRequest(set: $0, forcesReading: forcesReading) }
            for request in requests {
                let report = try await session.perform(EstimateRequest(request))
                session.output.result(report, text: (request.set.map { "\($0): " } ?? "") + report.text)
            }
            return
        }
        guard sets.isEmpty else { return try await back(sets, session) }
        var pipe: InputPipe?
        if let stream {
            let made = try InputPipe(in: session.existingNode().configuration.node.dataDirectory)
            request.stream = BackupStream(name: stream, pipe: made.path)
            made.start(from: producer)
            pipe = made
        }
        defer { withExtendedLifetime(pipe) {} }
        let report: BackupReport
        do {
            report = try await session.perform(request)
        } catch {
            // The node only knows that the stream broke off.
            guard Failure(explaining: error).kind != .interrupted, let cause = pipe?.failure else { throw error }
            throw cause
        }
        try session.conclude(report, text: report.text, report.shortfall)
    }

    /// Those of the files come first, so that one on the command line overrides them.
    private func patterns(_ session: Session) throws -> [RawText] {
        let read = try excludeFiles.flatMap { file in
            let bytes = try BoundedFile.read(session.absolute(file).text, sizeMax: ExcludeFile.sizeMax)
            return try ExcludeFile.patterns(in: bytes, of: file.text).map { RawText(bytes: $0) }
        }
        return (read + excludes).map(session.expanded)
    }

    /// The sets that are meant; none when paths are.
    private func chosenSets(_ session: Session) throws -> [String] {
        let known = try session.existingNode().configuration.backups.map(\.name)
        var named = known
        if areAll {
            guard !known.isEmpty else {
                throw UsageError("no backup sets are configured", hint: "run `quloud sets add NAME PATH` to add one")
            }
        } else {
            guard stream == nil, list == nil else { return [] }
            named = paths.compactMap(\.exactText).filter(known.contains)
        }
        if !areAll, let word = paths.first?.exactText, named.isEmpty, !known.isEmpty, !word.contains("/"),
            !FileAccess.exists(word)
        {
            let nearest = Suggestion.nearest(to: word, among: known)
            throw UsageError(
                "no backup set, file or folder is named \"\(word)\"",
                hint: nearest.map { "did you mean the set \($0)?" }
                    ?? "use one of these sets: \(known.joined(separator: ", "))")
        }
        guard areAll || named.isEmpty || named.count == paths.count else {
            throw UsageError(
                "cannot back up sets and paths in one command: \(named[0]) is a backup set",
                hint: "run separate commands, or write ./\(named[0]) if you mean a path")
        }
        guard
            named.isEmpty
                || (excludes.isEmpty && excludeFiles.isEmpty && chunking == nil && vault == nil && tags.isEmpty)
        else {
            throw UsageError(
                "--exclude, --exclude-file, --chunking, --vault and --tag cannot be used with a backup set",
                hint: "change the set with `quloud sets edit`, or back up paths instead")
        }
        guard named.isEmpty || (caselessExcludes.isEmpty && savedAs == nil && !ignoresInodes) else {
            throw UsageError(
                "--iexclude, --as and --ignore-inode cannot be used with a backup set",
                hint: "set its keys exclude_ignore_case, read_from and ignore_inode with `quloud sets edit`")
        }
        return named
    }

    /// One after the other; a failure of one keeps no other from its backup.
    private func back(_ sets: [String], _ session: Session) async throws {
        var worst: Failure?
        for set in sets {
            do {
                let request = BackupRequest(set: set, label: label ?? "", forcesReading: forcesReading)
                if sets.count > 1, !session.options.quiet { session.output.text("\(set)\n") }
                let report = try await session.perform(request)
                try session.conclude(report, text: report.text, report.shortfall)
            } catch {
                let failure = Failure(explaining: error)
                guard sets.count > 1, failure.kind != .interrupted else { throw error }
                session.output.failure(error)
                if worst == nil || worst?.kind == .partly { worst = Failure(failure.kind, []) }
            }
        }
        try session.conclude(worst)
    }
}
