import QuloudCore
import QuloudOwner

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
    /// Holders that answer, but whose stores do not work.
    package var unusableHolders: [String]?
    /// Some of the data is only at this site, although a holder elsewhere could store it.
    package var needsOffSiteCopies: Bool?
    /// Some of the data was erasure-coded earlier, with less redundancy than is required now.
    package var isTooWeak: Bool?
    /// How many of the problems are folders that are empty or much smaller than in their last whole snapshot.
    package var shrunk: Int?
    /// The facts about the source that count as problems, although no file was unreadable; nil if there are none.
    package var warnings: [SourceProblem]?
    /// Earlier snapshots that retention now holds, because unusually much of their content is gone.
    package var held: [SnapshotReport]?
    /// The snapshots that `forgotten` counts.
    package var forgottenSnapshots: [SnapshotReport]?
    /// The own stores after the backup; nil if there are none.
    package var stores: [StoreStatus]?
    /// The node has no peers, or the set does not go to them, so `quorum` and `fewestReplicas` count its stores; nil otherwise.
    package var isAlone: Bool?
    /// The node has peers, but they alone could not give the snapshot back; nil otherwise.
    package var isOnlyInStores: Bool?
    /// Why the peers got nothing, or only a part, while own stores went on.
    package var peerProblem: String?
    /// The holders that were online and could not take all of it; nil if there were none.
    package var leftOutHolders: LeftOutHolders?
}

/// Holders that were left out of an upload, because they are full or cannot write.
package struct LeftOutHolders: Codable, Sendable, Equatable {
    /// Names each, with its cause.
    package var problem: String
    package var hint: String

    package init(problem: String, hint: String) { (self.problem, self.hint) = (problem, hint) }
}

extension [StoreStatus] {
    /// The stores that could not be used. One that is away is no failure.
    package var failed: [StoreStatus] { filter { $0.problem != nil && !$0.isReadOnly } }
}

extension BackupReport {
    /// Every file was saved, and no destination failed. Whatever tells of a backup's success goes by this.
    var isComplete: Bool { problems == 0 && isProtected && (stores ?? []).failed.isEmpty }

    init(_ result: BackupResult, summary: CatalogSummary, settings: OwnerSettings, took: Duration) {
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
            headQuorum: settings.headQuorum,
            isProtected: result.isProtected, unproved: summary.replicas.unproved, seconds: took.inSeconds)
        spareHolders = result.outlook.spareHolders
        peerProblem = result.placement.peerProblem
        // The backup's last step has uploaded what the holders missed at first.
        if result.isProtected, result.chunksBelowQuorum == 0 {
            (fewestReplicas, peerProblem) = (max(fewestReplicas, quorum), nil)
        }
        if result.outlook.isOnlyInStores { isOnlyInStores = true }
        if settings.isStoresOnly {
            (isAlone, isInPieces) = (true, false)
            quorum = result.outlook.completeStores.count
            fewestReplicas = quorum
        }
        shrunk = min(result.snapshot.notes.shrinkMarks.count, progress.problems - result.snapshot.problems)
        let found = result.warnings.filter(\.cause.isProblemOfBackup).map {
            SourceProblem($0, base: result.snapshot.base)
        }
        warnings = found.isEmpty ? nil : found
        (needsOffSiteCopies, isTooWeak) = (result.outlook.needsOffSiteCopies, result.outlook.isTooWeak)
        offlineHolders = result.offlineHolders.sorted().map(\.description)
    }
}
