import QuloudCore
import QuloudOwner

extension OwnerService {
    /// Whether the holders were asked since this node started. Right after its start, it waits some seconds for that.
    func hasCheckedHolders() async throws -> Bool {
        let check = context.destinations.firstCheck
        guard check.current == nil, try await !context.holdingNodes().isEmpty else { return true }
        let patience = startedAt + .seconds(10) - context.time.uptime
        guard patience > .zero else { return false }
        return try await context.time.limit(patience) { try await check.value() } != nil
    }

    func gatherStatus(without unreachable: Set<NodeID>) async throws -> OwnerStatus {
        // No drill could ever replace the result for a set that has no snapshot left.
        let drilled = Set(try await newestOfEachSet().map(\.notes.set))
        let drills = try await context.catalog.drills().filter { drilled.contains($0.set) }
        let (summary, unchecked) = try await summaryAndUnchecked()
        var status = OwnerStatus(
            summary: summary, snapshots: try await context.catalog.snapshots(),
            unlearnt: try await context.catalog.unlearnt().count,
            endedLeases: try await RenewLeases(context).ended(atMost: 1000),
            headCopies: try await context.catalog.headKeepers().count, audit: try await context.catalog.lastAudit(),
            next: try await context.catalog.nextAuditDue(),
            quorum: context.settings.copies, historyProblem: try await historyProblem(), clock: context.clock,
            broker: context.broker, grace: context.settings.grace, leaving: context.destinations.table.leaving,
            sets: sets.reports(among: try await context.catalog.snapshots(), time: context.time),
            drills: drills, drillWithin: context.settings.drillWithin,
            hold: background.hold)
        for (index, set) in status.sets.enumerated() {
            status.sets[index].to = sets.all.first { $0.name == set.name }.flatMap { names(of: $0.reach) }
        }
        let partial = try await context.catalog.allSnapshots().partial
        status.partialSnapshots = partial.isEmpty ? nil : partial.map(SnapshotReport.init)
        status.recoveredAt = try await context.lastRecovery()?.milliseconds
        status.isCheckingCatalog = context.releaseLock.isSuspended.value ? true : nil
        if summary.chunksWithoutReplica > 0 {
            let unsent = try await context.unsentHistory().count
            status.chunksWithoutReplica = max(0, summary.chunksWithoutReplica - unsent)
        }
        status.quorumForPieces = context.settings.pieces.map { $0.spare + 1 }
        status.chunksInPieces = summary.chunksInPieces
        status.recoverability = try await recoverability(without: unreachable)
        status.spare = status.recoverability?.backups.map { max($0.storedSpareHolders, 0) }.min()
        status.databases = OwnerStatus.Databases(try await context.catalog.databaseDrills())
        status.add(try await context.records())
        if status.snapshots == 0, try await !context.catalog.forgotten().isEmpty { status.hasForgotten = true }
        let failed = try await failedChecks()
        status.failedChecks = failed.isEmpty ? nil : failed
        try await addRehearsals(to: &status, without: unreachable)
        status.work = board.work
        status.stores = try await storeStatuses()
        if context.settings.isAlone { (status.isAlone, status.chunksBelowQuorum, status.pending) = (true, 0, 0) }
        status.awaitedSources = try await awaitedSources()
        status.doubtLosses(unchecked)
        status.copies = try await copies(in: status, without: unreachable)
        status.witnessing = try await witnessing()
        status.fullHolders = try await fullHolders()
        status.logProblem = try await custodyProblem()
        for one in extensions.all { try await one.add(to: &status, of: self) }

        let proving = try await FullAudit.progress(in: context)
        let destinations = context.destinations.table.recalling(summary)
        let disks = try await context.exportDisks()
        for (index, holder) in status.holders.enumerated() {
            guard let node = NodeID(hex: holder.node) else { continue }
            status.holders[index].destination = DestinationStatus(destinations[node])
            status.holders[index].proving = proving[node].map { OwnerStatus.Proving(share: $0) }
            if disks.contains(node) { status.holders[index].isExportDisk = true }
            let seen = destinations[node].sighting?.lastSeen
            let past = [Timestamp(milliseconds: holder.lastSeen), seen].compactMap { $0?.ifPast(at: context.time.now) }
            status.holders[index].lastSeen = past.max()?.milliseconds ?? holder.lastSeen
        }
        if plan.audits {
            let holders = status.holders.count { $0.valid + $0.unproved + $0.suspect > 0 }
            status.coverage = OwnerStatus.Coverage(
                withinSeconds: context.settings.coverWithin.inSeconds, sampledPerDay: plan.samplePerDay,
                detection: AuditSchedule.detection(sample: plan.samplePerDay, lostFraction: 0.01, holders: holders))
        }
        return status
    }
}
