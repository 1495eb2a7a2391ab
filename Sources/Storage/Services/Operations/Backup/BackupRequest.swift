import QuloudCore
import QuloudOwner

/// `quloud backup`: one more snapshot.
package struct BackupRequest: Operation {
    package static let name = "backup"
    package static let fabricNeed = FabricNeed.always

    /// Absolute.
    package var paths: [RawText]
    package var label = ""
    /// Patterns besides those of the configuration.
    package var excludes: [RawText] = []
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
        return report
    }

    private func backUp(in node: NodeServices, emit: @escaping Emit) async throws -> BackupReport {
        // The stored history has one byte for its length.
        guard label.utf8.count <= UInt8.max else {
            throw Failure(.usage, "--label is longer than \(UInt8.max) bytes", hint: "shorten it")
        }
        let owner = try node.owner()
        if let set {
            return try await owner.backUp(
                owner.sets.named(set), forcesReading: forcesReading, label: label, emit: emit)
        }
        let (task, settings) = try await work(of: owner)
        let stream = try stream.map { try $0.open(in: node) }
        return try await owner.tellingOfBackup("") {
            try await owner.backUp(task, from: stream, with: settings, emit: emit)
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
        // Shortens only the wait for a stranded upload: the fabric's own patience is fixed when the node opens.
        settings.brokerPatience = min(settings.brokerPatience, .seconds(10))
        task.accept = { try BackupStream.requireComplete($0) }
        return try await owner.tellingOfBackup("") { [task, settings] in
            try await owner.backUp(task, from: tree, with: settings, emit: emit)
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
        var task = await owner.task(backingUp: paths.map(\.bytes), without: excludes.map(\.bytes))
        if let stream {
            task.paths = [stream.path]
            task.accept = { try BackupStream.requireComplete($0) }
        }
        task.label = label
        task.forcesReading = forcesReading
        task.vault = vault
        task.notes.tags = tags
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
        return BackupReport(result, summary: summary, settings: settings, took: took)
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

package struct BackupReport: Codable, Sendable, Equatable {
    package var snapshot: String
    package var files: Int
    package var directories: Int
    package var unchangedFiles: Int
    package var bytes: Int64
    /// Bytes that had to be read.
    package var readBytes: Int64
    package var newChunks: Int
    package var knownChunks: Int
    /// The encrypted size of the new chunks, for one copy.
    package var newSealedBytes: Int64
    package var problems: Int
    /// The number of excluded files and folders.
    package var excluded: Int
    /// Exclude patterns that had no effect.
    package var idleExcludes: [RawText]
    /// How many holders should store each new chunk, as copies or as pieces.
    package var quorum: Int
    /// File contents are erasure-coded, with one piece on each of `quorum` holders.
    package var isInPieces = false
    /// The smallest number of holders that store any new chunk; equal to `quorum` if all went well.
    package var fewestReplicas: Int
    package var replicasConfirmed: Int
    package var chunksBelowQuorum: Int
    /// Holders that have the new catalog head.
    package var headCopies: Int
    /// How many holders should have the catalog head, which can differ from `quorum`.
    package var headQuorum: Int?
    /// The snapshot's chunks, its manifest and the catalog head have the required number of copies on online holders.
    package var isProtected: Bool
    /// This owner's copies that have a receipt, but have not been verified yet.
    package var unproved: Int
    package var seconds: Double
    /// Snapshots that the set's retention policy forgot after this backup.
    package var forgotten = 0
    /// The results of the set's `before` and `after` commands.
    package var commands: [CommandReport] = []
    /// How many more holders may fail before the snapshot cannot be recovered; negative if it cannot be now.
    package var spareHolders: Int?
    /// Holders that did not answer. Their copies do not count as protection.
    package var offlineHolders: [String]?
    /// Some of the data is only at this site, although a holder elsewhere could store it.
    package var needsOffSiteCopies: Bool?
    /// Some of the data was erasure-coded earlier, with less redundancy than is required now.
    package var isTooWeak: Bool?
    /// How many of the problems are folders that are empty or much smaller than in their last whole snapshot.
    package var shrunk: Int?
}

extension BackupReport {
    fileprivate init(_ result: BackupResult, summary: CatalogSummary, settings: OwnerSettings, took: Duration) {
        let progress = result.progress
        self.init(
            snapshot: result.snapshot.id.description, files: progress.files, directories: progress.directories,
            unchangedFiles: progress.unchangedFiles, bytes: progress.bytes, readBytes: progress.readBytes,
            newChunks: progress.newChunks, knownChunks: progress.knownChunks,
            newSealedBytes: progress.newSealedBytes, problems: progress.problems,
            excluded: progress.excluded, idleExcludes: result.idleExcludes.map { RawText(bytes: $0) },
            quorum: settings.places, isInPieces: settings.pieces != nil,
            fewestReplicas: result.placement.fewest ?? settings.places, replicasConfirmed: result.placement.replicas,
            chunksBelowQuorum: result.chunksBelowQuorum, headCopies: result.headCopies,
            headQuorum: settings.copies,
            isProtected: result.isProtected, unproved: summary.replicas.unproved, seconds: took.inSeconds)
        (spareHolders, shrunk) = (result.outlook.spareHolders, result.snapshot.notes.shrinkMarks.count)
        (needsOffSiteCopies, isTooWeak) = (result.outlook.needsOffSiteCopies, result.outlook.isTooWeak)
        offlineHolders = result.offlineHolders.sorted().map(\.description)
    }
}
