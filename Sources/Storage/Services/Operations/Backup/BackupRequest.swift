import QuloudCore
import QuloudOwner

/// `quloud backup`: one more snapshot.
package struct BackupRequest: Operation {
    package static let name = "backup"
    package static let fabricNeed = FabricNeed.always
    package var subject: String { self.set ?? "" }
    /// What was read from a pipe is gone.
    package var canPause: Bool { stream == nil }

    /// Absolute.
    package var paths: [RawText]
    package var label = ""
    /// Patterns besides those of the configuration.
    package var excludes: [RawText] = []
    /// Further patterns, which ignore letter case.
    package var caselessExcludes: [RawText]?
    /// What the one path is called in the snapshot. Absolute.
    package var savedAs: RawText?
    package var ignoresInodes: Bool?
    /// "content" or "fixed"; nil: as configured.
    package var chunking: String?
    /// Reads every file, also those that seem unchanged.
    package var forcesReading = false
    package var vault = KeyRing.usual
    /// Not in pieces, whatever the configuration says.
    package var inCopies = false
    package var tags: [String] = []
    /// Instead of paths.
    package var stream: BackupStream?
    /// A set of the configuration, instead of all this but the label and the reading.
    package var set: String?

    package init(
        paths: [RawText], label: String = "", excludes: [RawText] = [], chunking: String? = nil,
        forcesReading: Bool = false, vault: String = KeyRing.usual
    ) {
        self.paths = paths
        self.label = label
        self.excludes = excludes
        self.chunking = chunking
        self.forcesReading = forcesReading
        self.vault = vault
    }

    package init(set: String, label: String = "", forcesReading: Bool = false) {
        self.init(paths: [], label: label, forcesReading: forcesReading)
        self.set = set
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> BackupReport {
        var report = try await backUp(in: node, emit: emit)
        if !node.isRunning {
            do {
                try await node.owner().announce(.backedUpWithoutDaemon)
            } catch {
                try Task.checkCancellation()
                let text = "readers of your vaults cannot see this backup yet: \(Failure(explaining: error).message)"
                emit(.note(NoteReport(isWarning: true, isNews: false, text: text)))
            }
        }
        report.offlineHolders = try await node.names(of: report.offlineHolders?.compactMap(NodeID.init(hex:)) ?? [])
        report.unusableHolders = try await node.unusableHolders()
        return report
    }

    private func backUp(in node: NodeServices, emit: @escaping Emit) async throws -> BackupReport {
        // The stored history has one byte for its length.
        guard label.utf8.count <= UInt8.max else {
            throw Failure(.usage, "--label is longer than \(UInt8.max) bytes", hint: "shorten it")
        }
        guard label == label.plain(sizeMax: Int(UInt8.max)) else {
            throw Failure(.usage, "--label contains control characters", hint: "use one line of plain text")
        }
        let owner = try node.owner()
        if let set {
            try await owner.requireRestored(Series(set: set))
            return try await owner.backUp(
                owner.sets.named(set), forcesReading: forcesReading, label: label, emit: emit)
        }
        let (task, settings) = try await work(of: owner)
        if stream == nil { try await owner.requireRestored(task.series) }
        let stream = try stream.map { try $0.open(in: node) }
        return try await owner.tellingOfBackup("") {
            try await owner.recordingFailure(of: task.series) {
                try await owner.backUp(task, from: stream, with: settings, emit: emit)
            }
        }
    }

    /// Backs up the one file at `path` of a tree that is not this machine's, in place of `paths`.
    package func run(
        onFileAt path: SystemPath, of tree: any SourceTree, isPinned: Bool = false, in node: NodeServices,
        emit: @escaping Emit
    ) async throws -> BackupReport {
        let owner = try node.owner()
        var (task, settings) = try await work(of: owner)
        (task.paths, task.excludes, task.notes.isPinned) = ([path], [], isPinned)
        task.checksSource = false
        // SQLite can copy only what is on a disk.
        task.copiesDatabases = false
        settings.placement.strandedPatience = .seconds(10)
        task.accept = { try BackupStream.requireComplete($0) }
        return try await owner.tellingOfBackup("") { [task, settings] in
            try await owner.backUp(task, from: tree, with: settings, emit: emit)
        }
    }

    /// Backs up one file that this node has received into its own folders, in place of `paths`.
    package func run(onReceived file: SourcePlace, in node: NodeServices, emit: @escaping Emit) async throws
        -> BackupReport
    {
        let owner = try node.owner()
        var (task, settings) = try await work(of: owner)
        task.paths = [file.name]
        task.places = [file]
        task.excludes = []
        task.own = []
        task.checksSource = false
        let warning = Latest("the file could not be read")
        task.accept = { progress in
            guard progress.problems == 0 else { throw Failure(.failed, "no snapshot was made: \(warning.value)") }
        }
        return try await owner.tellingOfBackup("") { [task, settings] in
            try await owner.backUp(task, from: task.view(of: owner.tree), with: settings) { event in
                if case .note(let note) = event, note.event == .fileUnread { warning.set(note.text) }
                emit(event)
            }
        }
    }

    /// What is to be done, and how, whoever does it.
    func work(of owner: OwnerService) async throws -> (BackupTask, OwnerSettings) {
        if let set {
            return try await owner.work(of: owner.sets.named(set), forcesReading: forcesReading, label: label)
        }
        if let problem = SnapshotNotes.complaint(aboutTags: tags) {
            throw Failure(.usage, "--tag: \(problem)", hint: "see `quloud help backup`")
        }
        var settings = owner.context.settings
        if inCopies { settings.pieces = nil }
        if let cutting = chunking.flatMap(Cutting.init(rawValue:)) { settings.cutting = cutting }
        var task = await owner.task(
            backingUp: paths.map(\.bytes), without: excludes.map(\.bytes),
            orAnyCaseOf: (caselessExcludes ?? []).map(\.bytes))
        if let savedAs {
            await owner.read(paths.map(\.bytes), as: [savedAs.bytes], in: &task)
            // Not read live: the folder may be an old snapshot, or have nothing to do with what has that name here.
            task.omittedMounts = Set(await owner.mountsOmitted(from: task))
        }
        task.ignoresInodes = ignoresInodes == true
        if let stream {
            task.paths = [stream.path]
            task.dump = DumpRun(startedAt: Timestamp(milliseconds: 0), output: "")
            task.accept = { try BackupStream.requireComplete($0) }
        }
        task.label = label
        task.forcesReading = forcesReading
        task.vault = vault
        let hasExcludes = !(excludes + (caselessExcludes ?? [])).isEmpty
        task.notes.tags = tags + (hasExcludes ? [SnapshotNotes.excludesTag] : [])
        return (task, settings)
    }
}

extension OwnerService {
    /// - Parameter tree: where the paths are; nil: on this machine.
    func backUp(
        _ task: BackupTask, from tree: (any SourceTree)? = nil, with settings: OwnerSettings, emit: @escaping Emit
    ) async throws -> BackupReport {
        var task = task
        task.countsAhead = true
        let (result, took) = try await timed { [task] in
            try await backup(task, from: tree, with: settings, observer: OperationEvent.observer(emit))
        }
        let summary = try await context.catalog.summary()
        var report = BackupReport(result, summary: summary, settings: settings, took: took)
        let held =
            result.held.isEmpty ? [] : try await context.catalog.snapshots().filter { result.held.contains($0.id) }
        report.held = held.isEmpty ? nil : held.map(SnapshotReport.init)
        // A store that the set does not go to cannot fail it.
        let stores = try await storeStatusesAfterWork()?.filter { status in
            context.stores.all.contains { $0.store.name == status.name && settings.reach.includes(store: $0.id) }
        }
        report.stores = stores?.isEmpty == true ? nil : stores
        if report.chunksBelowQuorum > 0 {
            report.leftOutHolders = try await leftOutHolders(silent: result.placement.silent)
        }
        return report
    }

    func leftOutHolders(silent: Set<NodeID> = []) async throws -> LeftOutHolders? {
        // The work is done, and must not wait for a broker that is away.
        let found = try await context.time.limit(.seconds(15)) { try await context.obstaclesAtPeers(silent: silent) }
        guard let failure = found ?? nil else { return nil }
        let causes = failure.messages.map { $0.trimmingPrefix("cannot store the data: ") }
        return LeftOutHolders(problem: causes.joined(separator: "; "), hint: failure.hint ?? "")
    }

    /// Keeps the failure of a backup without a set until it succeeds again. A first attempt has no backup to fall behind.
    fileprivate func recordingFailure(of series: Series, _ work: () async throws -> BackupReport) async throws
        -> BackupReport
    {
        do {
            let report = try await work()
            try await context.catalog.keep(nil, as: .failure, of: series.key)
            return report
        } catch {
            let isKnown = (try? await context.catalog.snapshots().contains { $0.series == series }) == true
            if isKnown, !Task.isCancelled, !(error is CancellationError) {
                try? await context.keep(
                    FailureRecord(at: context.time.now, message: explain(error).message), of: series)
            }
            throw error
        }
    }
}

/// What a program writes to a pipe, to be saved as a file.
package struct BackupStream: Codable, Sendable, Equatable {
    /// Of the file in the snapshot, which lies at the top.
    package var name: RawText
    /// Absolute.
    package var pipe: RawText

    package init(name: RawText, pipe: RawText) {
        self.name = name
        self.pipe = pipe
    }

    var path: SystemPath { [UInt8(ascii: "/")] + name.bytes }

    /// A snapshot without the stream's content would become `latest` and hide the last good one.
    static func requireComplete(_ progress: BackupProgress) throws(Failure) {
        guard progress.problems == 0 else {
            throw Failure(
                .failed, "no snapshot was made: the input ended prematurely", hint: "run the backup again")
        }
        guard progress.bytes > 0 else {
            throw Failure(
                .failed, "no snapshot was made: the input is empty",
                hint: "check the program that writes it")
        }
    }

    func open(in node: NodeServices) throws(Failure) -> any SourceTree {
        guard TreePath.isName(name.bytes) else {
            throw Failure(
                .usage, "\(name) is not a valid file name", hint: "give a plain file name, such as `--stdin dump.sql`")
        }
        return node.openStream(self)
    }
}
