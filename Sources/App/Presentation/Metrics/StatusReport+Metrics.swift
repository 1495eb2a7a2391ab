import QuloudCore
import QuloudServices

extension StatusReport {
    /// What `/metrics` answers, and `quloud metrics` prints: the numbers of a status that was examined, as Prometheus reads them.
    package func metrics(version: String, _ time: TimeText = .current) -> String {
        var metrics = MetricsText(time)
        metrics.add(.info, true, version, shortID(node))
        metrics.add(.running, isRunning && waiting == nil)
        if isRunning { metrics.add(.connected, waiting == nil && machine.isBrokerAway != true) }
        for severity in Finding.Severity.allCases where severity != .good {
            metrics.add(.findings, findings.filter { $0.severity == severity }.count, "\(severity)")
        }
        owner?.add(to: &metrics)
        holder?.add(to: &metrics)
        machine.links?.add(to: &metrics)
        for run in runs {
            metrics.add(.duration, run.seconds, run.kind, run.set)
            metrics.add(.lastRun, at: run.finishedAt, run.kind, run.set)
        }
        if let free = machine.freeBytes { metrics.add(.diskFree, free) }
        if let size = machine.totalBytes { metrics.add(.diskSize, size) }
        metrics.add(.certificate, deadline: machine.certificates.map(\.endsAt).min())
        return metrics.text
    }
}

extension OwnerStatus {
    fileprivate func add(to metrics: inout MetricsText) {
        metrics.add(.paused, hold != nil)
        metrics.add(.snapshots, snapshots)
        for kind in WorkReport.Kind.allCases {
            let own = work.filter { $0.kind == kind }
            metrics.add(.work, own.count { $0.waitsFor == nil }, kind.rawValue, "running")
            metrics.add(.work, own.count { $0.waitsFor != nil }, kind.rawValue, "waiting")
        }
        for set in sets {
            metrics.add(.lastSnapshot, at: set.lastAt, set.name)
            metrics.add(.lastProtected, at: set.lastProtectedAt, set.name)
            metrics.add(.due, deadline: set.dueAt, set.name)
            metrics.add(.failed, set.problem != nil, set.name)
            let item = recoverability?.item(ofSet: set.name)
            metrics.add(.whole, item?.isWhole ?? false, set.name)
            metrics.add(.recoverable, item?.survivesMachineLoss ?? false, set.name)
            metrics.add(.spareHolders, item?.spareHolders ?? -1, set.name)
            metrics.add(.siteOnly, item?.siteOnlyBytes ?? 0, set.name)
        }
        for store in stores ?? [] {
            metrics.add(.storeAttached, store.state == .attached && store.problem == nil, store.name)
            metrics.add(.storeBytes, store.sealedBytes, store.name)
            metrics.add(.storeLacking, store.lackingChunks, store.name)
            metrics.add(.storeCurrent, at: store.currentAt, store.name)
        }
        metrics.add(.keptUntil, deadline: recoverability?.keptUntil)
        // Backups without a set, or all of them.
        if sets.isEmpty { metrics.add(.lastSnapshot, at: lastSnapshotAt, "") }
        metrics.add(.lastProof, at: lastAudit?.finishedAt)
        for drill in drills {
            metrics.add(.lastDrill, at: drill.finishedAt, drill.set)
            metrics.add(.drillFailed, drill.failed, drill.set)
        }
        for rehearsal in rehearsals ?? [] {
            metrics.add(.rehearsalPassed, at: rehearsal.passedAt, rehearsal.destination)
            metrics.add(.rehearsalFailed, rehearsal.problem != nil, rehearsal.destination)
        }
        metrics.add(.chunks, chunks)
        metrics.add(.belowQuorum, chunksBelowQuorum)
        metrics.add(.withoutReplica, chunksWithoutReplica)
        let states = [
            ("valid", valid), ("unproved", unproved), ("suspect", suspect), ("lost", lost), ("pending", pending),
        ]
        for (state, count) in states { metrics.add(.replicas, count, state) }
        for holder in holders {
            // Names are given by people: two may be the same.
            let isUnique = holders.filter { $0.name == holder.name }.count == 1
            let name = isUnique ? nodeText(holder.node, holder.name) : shortID(holder.node)
            metrics.add(.given, holder.sealedBytes, name)
            metrics.add(.lastSeen, at: holder.lastSeen, name)
            metrics.add(.oldestProof, at: holder.valid > 0 ? holder.oldestProof : nil, name)
        }
    }
}

extension LinksStatus {
    fileprivate func add(to metrics: inout MetricsText) {
        for peer in peers {
            let isUnique = peers.filter { $0.name == peer.name }.count == 1
            let value: Int = peer.path == .direct ? 1 : 0
            metrics.add(.direct, value, isUnique ? peer.title : shortID(peer.node))
        }
    }
}

extension HolderStatus {
    fileprivate func add(to metrics: inout MetricsText) {
        metrics.add(.held, storedBytes)
        let states = [
            ("needed", max(0, neededChunks)), ("trashed", trashedChunks), ("damaged", damagedChunks),
            ("missing", missingChunks),
        ]
        for (state, count) in states { metrics.add(.heldChunks, count, state) }
        metrics.add(.heldFree, freeBytes)
        metrics.add(.capacity, capacityBytes)
        if let bucket { metrics.add(.bucketRead, bucket.auditedBytes + bucket.scrubbedBytes) }
        for (reason, count) in dropped.sorted(by: { $0.key < $1.key }) { metrics.add(.dropped, count, reason) }
        metrics.add(.unreadable, unreadable)
    }
}
