import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudSystem

/// What came of work, for log and journal.
extension OwnerService {
    /// Runs a backup, and tells how it ended.
    /// - Parameter set: empty for one without a set.
    func tellingOfBackup(_ set: String, _ work: () async throws -> BackupReport) async throws -> BackupReport {
        let name = set.isEmpty ? "backup" : "backup of \(set)"
        do {
            let report = try await recordingRun(of: set, work)
            let outcome = await describe(report)
            logger.tell(
                .backupFinished, "\(name) \(outcome)",
                [
                    .set: .string(set), .snapshotID: .string(report.snapshot), .files: .integer(report.files),
                    .bytes: .integer(Int(report.bytes)), .protected: .bool(report.isProtected),
                    .problems: .integer(report.problems), .forgotten: .integer(report.forgotten),
                    .seconds: .number(report.seconds),
                ])
            return report
        } catch {
            let failure = explain(error)
            // Broken off, or somebody backs it up already.
            if !Task.isCancelled, !(error is CancellationError), failure.kind != .locked {
                logger.tell(.backupFailed, "\(name) failed", [.set: .string(set), .error: .string(failure.message)])
            }
            throw error
        }
    }

    /// "saved snapshot 3f9c01ab52de: 12 files (6.00 KiB); too few copies so far; garden is offline"
    func describe(_ report: BackupReport) async -> String {
        let size = "\(Wording.count(report.files, "file")) (\(Wording.bytes(report.bytes)))"
        var parts = ["saved snapshot \(report.snapshot.prefix(12)): \(size)"]
        if report.problems > 0 { parts.append("incomplete, with \(Wording.count(report.problems, "problem"))") }
        let failed = (report.stores ?? []).failed
        if !report.isProtected {
            parts.append(report.isAlone == true ? "not everything is stored yet" : "too few replicas so far")
        } else if failed.isEmpty {
            parts.append(report.isAlone == true ? "everything is stored" : "all required replicas are stored")
        }
        parts += failed.map { "store \($0.name) \($0.isFull ? "is full" : "has failed")" }
        let offline: [NodeID] = (report.offlineHolders ?? []).compactMap { NodeID(hex: $0) }
        if !report.isProtected, !offline.isEmpty {
            let name = await peerNaming()
            parts.append("\(Wording.subject(offline.map(name))) offline")
        }
        if report.forgotten > 0 { parts.append("forgot \(Wording.count(report.forgotten, "older snapshot"))") }
        return parts.joined(separator: "; ")
    }

    func tell(_ result: AuditResult, _ took: Duration) async {
        for (node, silent) in result.silent where silent.givenUp > 0 { await tell(givenUp: node, silent.givenUp) }
        guard result.challenged + result.released > 0 else { return }
        let name = await peerNaming()
        func list(_ nodes: Set<NodeID>) -> String { nodes.map(name).sorted().joined(separator: ", ") }
        var text =
            "audit verified \(Wording.number(result.valid)) of \(Wording.count(result.challenged, "replica"))"
        if !result.lost.isEmpty {
            text += "; \(Wording.number(result.lost.count)) lost on \(list(Set(result.lost.map(\.node))))"
        }
        if !result.silent.isEmpty { text += "; no proof from \(list(Set(result.silent.keys)))" }
        let unasked = Set(result.unasked.filter { $0.value > 0 }.keys)
        if !unasked.isEmpty { text += "; could not ask \(list(unasked)) without the broker" }
        if result.released > 0 {
            text += "; released \(Wording.count(result.released, "excess replica"))"
        }
        logger.tell(
            .auditFinished, text,
            [
                .challenged: .integer(result.challenged), .valid: .integer(result.valid),
                .silentNodes: .integer(result.silent.count), .lost: .integer(result.lost.count),
                .seconds: .number(took.inSeconds),
            ])
        for finding in result.lost {
            let report = ReplicaReport(finding, label: "")
            let holder = name(finding.node)
            logger.tell(
                .replicaLost, "the replica of chunk \(finding.chunk.short) on \(holder) is lost",
                [
                    .chunkID: .string(report.chunk), .nodeID: .string(report.node), .friend: .string(holder),
                    .reason: .string(report.reason),
                ])
        }
    }

    func tell(givenUp node: NodeID, _ replicas: Int) async {
        let name = await peerNaming()(node)
        let copies = Wording.count(replicas, "replica")
        logger.tell(
            .holderGivenUp, "\(name) was unresponsive for too long; declared \(copies) on it lost",
            [.nodeID: .string(node.description), .friend: .string(name), .replicas: .integer(replicas)])
    }

    func tell(_ result: HealResult, _ took: Duration) {
        guard result.chunks + result.moved > 0 else { return }
        var text = "repaired \(Wording.number(result.healed)) of \(Wording.count(result.chunks, "chunk"))"
        if result.stillBelow > 0 {
            text += "; \(Wording.count(result.stillBelow, "still has", "still have")) too few replicas"
        }
        if !result.unrecoverable.isEmpty {
            text += "; \(Wording.count(result.unrecoverable.count, "has", "have")) no replica left"
        }
        if result.moved > 0 { text += "; moved \(Wording.count(result.moved, "replica")) to other holders" }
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
            .pruneFinished, "pruned \(Wording.count(result.chunks, "chunk")) (\(Wording.bytes(result.bytes)))",
            [.chunks: .integer(result.chunks), .bytes: .integer(Int(result.bytes)), .seconds: .number(took.inSeconds)])
    }

    func tell(_ result: RestoreProgress, of snapshot: Snapshot, _ took: Duration) {
        var text = "restored \(Wording.count(result.files, "file")) (\(Wording.bytes(result.bytes)))"
        text += " from snapshot \(snapshot.id.short)"
        if !snapshot.notes.set.isEmpty { text += " of \(snapshot.notes.set)" }
        if result.problems > 0 { text += "; \(Wording.count(result.problems, "path")) could not be restored" }
        logger.tell(
            .restoreFinished, text,
            [
                .snapshotID: .string(snapshot.id.description), .files: .integer(result.files),
                .bytes: .integer(Int(result.bytes)), .problems: .integer(result.problems),
                .seconds: .number(took.inSeconds),
            ])
    }

    func tell(_ report: DrillReport) {
        let name = report.set.isEmpty ? "drill" : "drill of \(report.set)"
        let files = Wording.count(report.files + report.failed.count, "file")
        var text =
            report.failed.isEmpty
            ? "\(name) passed: restored \(files) (\(Wording.bytes(report.bytes)))"
            : "\(name) failed for \(Wording.number(report.failed.count)) of \(files)"
        if report.files + report.failed.count == 0 { text = "\(name) found no file to restore" }
        if let differing = report.differing {
            text += "; \(Wording.count(differing.count, "differs", "differ")) on this machine"
        }
        logger.tell(
            .drillFinished, text,
            [
                .set: .string(report.set), .files: .integer(report.files), .failed: .integer(report.failed.count),
                .bytes: .integer(Int(report.bytes)), .seconds: .number(report.seconds),
            ])
    }
}

extension OwnerWork {
    /// As it is shown while it goes on; nil for what takes a moment.
    var kind: WorkReport.Kind? {
        switch self {
        case .backup, .resealing: .backup
        case .healing: .healing
        case .audit: .audit
        case .history, .pruning, .alone: nil
        }
    }
}
