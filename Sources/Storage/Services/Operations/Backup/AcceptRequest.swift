import QuloudCore
import QuloudOwner

/// `quloud accept`: the source of a backup is meant to be as it is now. Ends its warnings and holds.
package struct AcceptRequest: Operation {
    package static let name = "accept"
    package static let fabricNeed = FabricNeed.always

    /// A set, or a folder that was backed up without one.
    package var backup: String

    package init(_ backup: String) { self.backup = backup }

    package func check(in node: NodeServices) async throws {
        _ = try chosen(among: await node.owner().context.catalog.snapshots())
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> AcceptReport {
        let owner = try node.owner()
        let (context, now) = (owner.context, owner.context.time.now)
        let groups = try chosen(among: await context.catalog.snapshots())
        let hold = owner.sources.restoreHold.value
        let unrestored = try hold?.unrestored(among: Array(groups.joined())) ?? []
        let released = groups.flatMap { own in
            let baselines = own.last?.baselines(among: own) ?? []
            return own.filter { (baselines + unrestored).contains($0) || $0.notes.hold(at: now) != nil }
        }
        let marked = groups.joined().filter { !$0.notes.shrinkMarks.isEmpty || $0.notes.hold != nil }
        try await owner.annotate(Array(marked), observer: OperationEvent.observer(emit)) { $0.acceptChanges() }
        for snapshot in unrestored { try hold?.accept(snapshot.series) }
        var report = AcceptReport(name: backup, released: released.map(SnapshotReport.init))
        for own in groups { try await accept(own, owner, &report) }
        return report
    }

    private func accept(_ own: [Snapshot], _ owner: OwnerService, _ report: inout AcceptReport) async throws {
        guard let newest = own.last else { return }
        let (context, series) = (owner.context, newest.series)
        var record = try await context.observed(SourceRecord.self, of: series) ?? SourceRecord()
        var hasFailed = try await context.observed(FailureRecord.self, of: series) != nil
        if !owner.isScheduled(newest.notes.set), owner.sets.dismissFailure(of: newest.notes.set) { hasFailed = true }
        let habit = RecencyRule.Promise.habit(usualGap: AgeRule.habit(of: own, record))
        let isLate = RecencyRule.judge(habit, newest: newest.createdAt, now: context.time.now).isAlarming
        let accepted = record.warnings.filter { $0.baseline == nil }.map { SourceProblem($0, base: newest.base) }
        if !accepted.isEmpty { report.accepted = (report.accepted ?? []) + accepted }
        record.accept()
        if hasFailed || isLate, !record.isRetired, !owner.isScheduled(newest.notes.set) {
            (record.isRetired, report.isRetired) = (true, true)
        }
        try await context.keep(record, of: series)
        try await context.catalog.keep(nil, as: .failure, of: series.key)
    }

    private func chosen(among all: [Snapshot]) throws(Failure) -> [[Snapshot]] {
        let groups = all.bySeries.filter { own in
            guard let newest = own.last, newest.notes.set.isEmpty else { return own.last?.notes.set == backup }
            return newest.roots.contains { PathText.text(newest.base.appending($0)) == backup }
        }
        guard !groups.isEmpty else {
            throw Failure(
                .notFound, "there is no backup of \(backup)",
                hint: "give a backup set, or the absolute path of a folder that was backed up without one; "
                    + "`quloud status` lists them")
        }
        return groups
    }
}

package struct AcceptReport: Codable, Sendable, Equatable {
    package var name: String
    /// Snapshots that were held, and that a retention policy may now forget.
    package var released: [SnapshotReport]
    /// Warnings about the source that have ended; nil if there were none.
    package var accepted: [SourceProblem]?
    /// The backup was overdue or had failed. No further one is expected until it runs again.
    package var isRetired: Bool?
}
