import QuloudCore
import QuloudDaemon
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

    /// A producer starts as the calling user; `run` changes the user afterwards.
    var worksAsNode: Bool { producer.isEmpty }

    static let definition = CommandDefinition(
        name: "backup", summary: "back up folders and files as a new snapshot",
        options: [
            Option("label", value: "TEXT"), Option("exclude", value: "PATTERN", isRepeatable: true, isRaw: true),
            Option("chunking", value: "METHOD"), Option("force-read"),
            Option("vault", value: "NAME"), Option("tag", value: "WORD", isRepeatable: true), Option("all"),
            Option("dry-run"), Option("files-from", value: "FILE", isRaw: true),
            Option("stdin", value: "NAME", isRaw: true), Option("stdin-from-command"),
            Option("stdin-filename", value: "NAME", isRaw: true),
        ],
        help: """
            Usage: quloud backup PATH... [options]
                   quloud backup SET... | --all
                   PROGRAM | quloud backup --stdin NAME
                   quloud backup [--stdin-filename NAME] --stdin-from-command -- PROGRAM [ARGUMENT...]

            Cuts, seals and places what has changed, waits for the receipts of the quorum, and
            records a snapshot. Exit status 3: some files could not be read, or some chunks do not
            have enough holders yet; the running node keeps looking for more.

            SET is a [[backup]] of the configuration, with all that stands there: its folders,
            patterns, commands, and what it keeps. A path with the same name is ./NAME.

            Patterns are those of a .gitignore in each PATH: "*.tmp" and "cache/" in every folder,
            "/build" and "a/b" from PATH on, "**" across folders, "!keep.tmp" brings back. One
            that begins with "/" may be an absolute path as well.

            Options:
              --all               every set of the configuration
              --label TEXT        a note to find the snapshot by
              --exclude PATTERN   leave out what matches, besides [owner] excludes; may be repeated
              --chunking METHOD   "content" or "fixed" (default: as configured)
              --force-read        read every file, also those whose size and times are unchanged
              --vault NAME        seal with the keys of this vault (default: "default"); a name that
                                  is new begins a vault of its own
              --tag WORD          a word that the snapshot carries; may be repeated
              --files-from FILE   more paths, one in each line; "-" reads them from standard input
              --stdin NAME        save what comes from standard input as a file of this name; empty
                                  input is refused
              --stdin-from-command   run PROGRAM and save its output; if it fails, no snapshot is
                                  made. Safer than a pipe, which hides the exit status
              --stdin-filename NAME  the name of the file for that output (default: "stdin")
              --dry-run           only tell what would be saved; -v names each file to be read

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
            excludes: arguments.values("exclude"), chunking: chunking,
            forcesReading: arguments.flag("force-read"), vault: arguments.value("vault"),
            tags: arguments.values("tag"), list: arguments.values("files-from").first,
            stream: arguments.values("stdin").first, isDry: arguments.flag("dry-run"))
        try command.takeProducer(from: &arguments)
        let hasOthers = command.areAll || command.list != nil || command.stream != nil
        if !hasOthers { command.paths = [try arguments.nextPath("the name of a set, a PATH, or --all")] }
        command.paths += try arguments.paths("PATH")
        if command.areAll, !command.paths.isEmpty || command.list != nil {
            throw UsageError("--all backs up the sets, and no paths", hint: "back up paths with a command of their own")
        }
        let isPiped = command.stream != nil
        if isPiped, command.isDry {
            throw UsageError("--dry-run cannot look at standard input without consuming it", hint: "drop --dry-run")
        }
        if isPiped, !command.paths.isEmpty || command.areAll || command.list != nil {
            throw UsageError("--stdin saves standard input alone", hint: "back up paths with a command of their own")
        }
        return command
    }
}

extension BackupCommand {
    private mutating func takeProducer(from arguments: inout Arguments) throws(UsageError) {
        let name = arguments.values("stdin-filename").first
        guard name == nil || stream == nil else {
            throw UsageError("--stdin and --stdin-filename both name the file", hint: "keep one of them")
        }
        guard arguments.flag("stdin-from-command") else {
            guard name != nil else { return }
            throw UsageError("--stdin-filename needs --stdin-from-command", hint: "for a pipe, write --stdin NAME")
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
                hint: "write the program and its arguments as separate words after --")
        }
        try session.becomeUserOfNode()
        return started
    }

    func run(_ session: Session) async throws {
        let producer = try startProducer(session)
        var paths = paths
        if let list { paths += try PathList.read(list, session) }
        let sets = try chosenSets(session)
        var request = BackupRequest(
            paths: paths.map(session.absolute), label: label ?? "", excludes: excludes, chunking: chunking?.rawValue,
            forcesReading: forcesReading, vault: vault ?? KeyRing.usual)
        request.tags = tags.map(\.text)
        request.inCopies = inCopies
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

    /// The sets that are meant; none when paths are.
    private func chosenSets(_ session: Session) throws -> [String] {
        let known = try session.existingNode().configuration.backups.map(\.name)
        var named = known
        if areAll {
            guard !known.isEmpty else {
                throw UsageError("there is no backup set", hint: "write a [[backup]] into the configuration")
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
                "there is neither a backup set nor a file \(word)",
                hint: nearest.map { "did you mean the set \($0)?" } ?? "the sets are \(known.joined(separator: ", "))")
        }
        guard areAll || named.isEmpty || named.count == paths.count else {
            throw UsageError(
                "\(named[0]) is a backup set, and the others are paths", hint: "write ./\(named[0]) for a path")
        }
        guard named.isEmpty || (excludes.isEmpty && chunking == nil && vault == nil && tags.isEmpty) else {
            throw UsageError("a backup set has options of its own", hint: "change its [[backup]], or name paths")
        }
        return named
    }

    /// One after the other; a failure of one keeps no other from its backup.
    private func back(_ sets: [String], _ session: Session) async throws {
        var worst: Failure?
        for set in sets {
            do {
                let request = BackupRequest(set: set, label: label ?? "", forcesReading: forcesReading)
                let report = try await session.perform(request)
                if sets.count > 1, !session.options.quiet { session.output.text("\(set)\n") }
                try session.conclude(report, text: report.text, report.shortfall)
            } catch {
                let failure = Failure(explaining: error)
                guard sets.count > 1, failure.kind != .interrupted else { throw failure }
                session.output.failure(failure)
                if worst == nil || worst?.kind == .partly { worst = Failure(failure.kind, []) }
            }
        }
        try session.conclude(worst)
    }
}
