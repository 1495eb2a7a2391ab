import QuloudCore
import QuloudOwner
import QuloudSystem

/// What came of work, for log and journal.
extension OwnerService {
    /// Runs a backup, and tells how it ended.
    /// - Parameter set: empty for one without a set.
    func tellingOfBackup(_ set: String, _ work: () async throws -> BackupReport) async throws -> BackupReport {
        let name = set.isEmpty ? "a backup" : "the backup of \(set)"
        do {
            let report = try await work()
            let protection = report.isProtected ? "and it is protected" : "and some of it waits for holders"
            let state = report.problems == 0 ? protection : "which is incomplete, \(protection)"
            logger.tell(
                .backupFinished, "\(name) made a snapshot, \(state)",
                [
                    .set: .string(set), .snapshotID: .string(report.snapshot), .files: .integer(report.files),
                    .bytes: .integer(Int(report.bytes)), .protected: .bool(report.isProtected),
                    .problems: .integer(report.problems), .forgotten: .integer(report.forgotten),
                    .seconds: .number(report.seconds),
                ])
            return report
        } catch {
            let failure = Failure(explaining: error)
            // Broken off, or somebody backs it up already.
            if !Task.isCancelled, !(error is CancellationError), failure.kind != .locked {
                logger.tell(.backupFailed, "\(name) failed", [.set: .string(set), .error: .string(failure.message)])
            }
            throw error
        }
    }

    func tell(_ result: AuditResult, _ took: Duration) {
        for (node, silent) in result.silent where silent.givenUp > 0 { tell(givenUp: node, silent.givenUp) }
        guard result.challenged + result.released > 0 else { return }
        logger.tell(
            .auditFinished, "holders were asked for proofs",
            [
                .challenged: .integer(result.challenged), .valid: .integer(result.valid),
                .silentNodes: .integer(result.silent.count), .lost: .integer(result.lost.count),
                .seconds: .number(took.inSeconds),
            ])
        for finding in result.lost {
            let report = ReplicaReport(finding, label: "")
            logger.tell(
                .replicaLost, "a replica is lost",
                [.chunkID: .string(report.chunk), .nodeID: .string(report.node), .reason: .string(report.reason)])
        }
    }

    func tell(givenUp node: NodeID, _ replicas: Int) {
        logger.tell(
            .holderGivenUp, "a holder was silent for too long: its copies are replaced",
            [.nodeID: .string(node.description), .replicas: .integer(replicas)])
    }

    func tell(_ result: HealResult, _ took: Duration) {
        guard result.chunks + result.moved > 0 else { return }
        var text = "\(result.healed) of \(result.chunks) chunks were repaired"
        if !result.unrecoverable.isEmpty { text += "; \(result.unrecoverable.count) have no copy left" }
        if result.moved > 0 { text += "; \(result.moved) copies were moved" }
        logger.tell(
            .healFinished, text,
            [
                .chunks: .integer(result.chunks), .replicas: .integer(result.replicasPlaced),
                .stillBelow: .integer(result.stillBelow), .unrecoverable: .integer(result.unrecoverable.count),
                .moved: .integer(result.moved), .toMove: .integer(result.unmoved), .seconds: .number(took.inSeconds),
            ])
    }

    func tell(_ result: PruneResult, _ took: Duration) {
        guard result.chunks > 0 else { return }
        logger.tell(
            .pruneFinished, "what no snapshot needs was let go",
            [.chunks: .integer(result.chunks), .bytes: .integer(Int(result.bytes)), .seconds: .number(took.inSeconds)])
    }

    func tell(_ result: RestoreProgress, of snapshot: Snapshot, _ took: Duration) {
        logger.tell(
            .restoreFinished, result.problems == 0 ? "files were restored" : "files were restored, but not all",
            [
                .snapshotID: .string(snapshot.id.description), .files: .integer(result.files),
                .bytes: .integer(Int(result.bytes)), .problems: .integer(result.problems),
                .seconds: .number(took.inSeconds),
            ])
    }

    func tell(_ report: DrillReport) {
        let name = report.set.isEmpty ? "files" : "files of \(report.set)"
        logger.tell(
            .drillFinished,
            report.failed.isEmpty ? "\(name) came back in a drill" : "not all \(name) came back in a drill",
            [
                .set: .string(report.set), .files: .integer(report.files), .failed: .integer(report.failed.count),
                .seconds: .number(report.seconds),
            ])
    }
}

extension OwnerWork {
    /// As it is shown while it goes on; nil for what takes a moment.
    var kind: WorkReport.Kind? {
        switch self {
        case .backup: .backup
        case .healing: .healing
        case .audit: .audit
        case .history, .pruning, .alone: nil
        }
    }
}
