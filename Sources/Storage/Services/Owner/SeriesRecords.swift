import QuloudCore
import QuloudOwner

/// What backups and drills have observed of each series, as status shows it.
struct SeriesRecords {
    private let sources: [String: SourceRecord]
    private let drills: [String: DrillRecord]
    private let failures: [String: FailureRecord]

    init(_ context: OwnerContext) async throws(CatalogError) {
        sources = try await context.observed(SourceRecord.self)
        drills = try await context.observed(DrillRecord.self)
        failures = try await context.observed(FailureRecord.self)
    }

    /// - Parameter own: the snapshots of one series, oldest first.
    func describe(_ own: [Snapshot], in facts: inout RecoverabilityFacts, of owner: OwnerService) {
        guard let newest = own.last else { return }
        // The records of a set are about its own backups.
        let key = newest.notes.importMark == nil ? newest.series.key : ""
        let record = sources[key]
        facts.isWhole = newest.problems == 0
        facts.shrunk = newest.losses(among: own, explainedBy: record?.warnings ?? [])
        let whole = own.last { $0.problems == 0 && $0.notes.shrinkMarks.isEmpty }
        facts.wholeAt = (facts.isWhole && facts.shrunk.isEmpty ? newest : whole)?.createdAt
        let root = newest.roots.first.map { PathText.text(newest.base.appending($0)) } ?? ""
        var source = Recoverability.Source(
            argument: newest.notes.set.isEmpty ? root : newest.notes.set, lastAt: newest.createdAt.milliseconds,
            bytes: newest.bytes)
        source.isRetired = record?.isRetired ?? false
        source.problem = failures[key]?.message
        source.gaps = (record?.warnings ?? []).filter { $0.baseline == nil }.map {
            SourceProblem($0, base: newest.base)
        }
        source.differing = (drills[newest.series.key]?.differing ?? []).map {
            RawText(bytes: newest.base.appending($0))
        }
        let holds = own.compactMap { $0.notes.hold(at: owner.context.time.now) }
        (source.heldSnapshots, source.heldBytes) = (holds.count, holds.reduce(0) { $0 + $1.bytes })
        let habit = AgeRule.habit(of: own, record)
        source.usualGapSeconds = habit?.inSeconds
        if !source.isRetired, Self.expectsMore(after: newest, hasHabit: habit != nil, owner) {
            source.overdueAt = RecencyRule.deadline(.habit(usualGap: habit), after: newest.createdAt).milliseconds
        }
        facts.source = source
        facts.storesOnSourceDisk = Set(
            owner.context.stores.all.filter { $0.record.seriesOnDisk.contains(key) }.map(\.id))
    }

    /// A scheduled set is late by its schedule instead.
    private static func expectsMore(after newest: Snapshot, hasHabit: Bool, _ owner: OwnerService) -> Bool {
        let isBackup = !newest.isOfProgram || newest.isOfUpload
        guard isBackup, newest.notes.importMark == nil, !owner.context.settings.readsOnly else { return false }
        guard !newest.notes.set.isEmpty else { return hasHabit }
        return owner.sets.all.contains { $0.name == newest.notes.set && $0.schedule == nil }
    }
}
