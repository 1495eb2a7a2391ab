import QuloudCore
import QuloudOwner

/// `quloud drill`: whether files really come back.
package struct DrillRequest: Operation {
    package static let name = "drill"
    package static let fabricNeed = FabricNeed.always
    package var canPause: Bool { true }

    /// Backup sets; empty for all snapshots, each set by itself.
    package var sets: [String]
    /// How many files of each.
    package var files: Int

    package init(sets: [String] = [], files: Int = OwnerService.filesPerDrill) {
        self.sets = sets
        self.files = files
    }

    package func check(in node: NodeServices) async throws { _ = try await chosen(node.owner()) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [DrillReport] {
        let owner = try node.owner()
        return try await node.learningFromFailures {
            var reports: [DrillReport] = []
            let chosen = try await chosen(owner)
            for snapshot in chosen {
                // A set whose own disk is away must not keep the others from their drills.
                if sets.isEmpty, !snapshot.notes.reach.includesMembers,
                    chosen.contains(where: \.notes.reach.includesMembers), try await owner.needsDisk(for: snapshot)
                {
                    let text = "skipped \(snapshot.notes.set): its files are only in a store that is away"
                    emit(.note(NoteReport(isWarning: true, text: text)))
                    continue
                }
                reports.append(try await owner.drill(snapshot, files: files, observer: OperationEvent.observer(emit)))
            }
            return reports
        }
    }

    private func chosen(_ owner: OwnerService) async throws -> [Snapshot] {
        let newest = try await owner.newestOfEachSet()
        guard !newest.isEmpty else { throw SnapshotChoice.noSnapshots }
        if let unknown = sets.first(where: { name in !newest.contains { $0.notes.set == name } }) {
            throw DatedSelector.noSnapshots(of: unknown)
        }
        return sets.isEmpty ? newest : sets.flatMap { name in newest.filter { $0.notes.set == name } }
    }
}

extension OwnerService {
    package static let filesPerDrill = 20

    /// Of the backups without a set: the newest, and those in which a drill has found a fault.
    func newestOfEachSet() async throws -> [Snapshot] {
        let newest = try await context.catalog.snapshots().ofFiles.newestOfEach
        let faulty = try await context.observed(DrillRecord.self).filter { $0.value != DrillRecord() }
        let last = Dictionary(newest.map { ($0.notes.set, $0.id) }, uniquingKeysWith: { $1 })
        return newest.filter { last[$0.notes.set] == $0.id || $0.notes.set.isEmpty && faulty[$0.series.key] != nil }
            .sorted { $0.notes.set < $1.notes.set }
    }

    /// Backups without a set share one note, so one that passes must not hide another that failed.
    private func failedFiles(besides snapshot: Snapshot) async throws -> Int {
        guard snapshot.notes.set.isEmpty else { return 0 }
        let records = try await context.observed(DrillRecord.self)
        let others = try await context.catalog.snapshots().newestOfEach.filter {
            $0.notes.set.isEmpty && $0.series != snapshot.series
        }
        return others.reduce(0) { $0 + (records[$1.series.key]?.failed.count ?? 0) }
    }

    func drill(_ snapshot: Snapshot, files: Int, observer: @escaping Observer) async throws -> DrillReport {
        try await requireDisks(to: "run a drill", for: [snapshot])
        let (result, took) = try await timed {
            try await board.showing(.drill, snapshot.notes.set, to: observer) { shown in
                try await checking(.drill, of: snapshot.notes.set) {
                    try await Drill(context, tree: tree, observer: shown.observer).run(snapshot, files: files)
                }
            }
        }
        let failed = try await result.failed.count + failedFiles(besides: snapshot)
        try await context.catalog.note(
            DrillNote(
                set: snapshot.notes.set, finishedAt: context.time.now, files: result.files, bytes: result.bytes,
                failed: failed, firstFile: result.firstFile?.wholeMilliseconds ?? 0))
        await note(
            .drillDone(
                set: snapshot.notes.set, files: UInt64(clamping: result.files), bytes: UInt64(clamping: result.bytes),
                failed: UInt64(clamping: result.failed.count)))
        let warnings = try await context.observed(SourceRecord.self, of: snapshot.series)?.warnings ?? []
        let report = DrillReport(
            set: snapshot.notes.set, snapshot: snapshot.id.description, files: result.files, bytes: result.bytes,
            compared: result.compared,
            failed: result.failed.map { RawText(bytes: snapshot.base.appending($0)) },
            firstFileSeconds: result.firstFile?.inSeconds, seconds: took.inSeconds,
            shrunk: snapshot.losses(among: try await context.catalog.snapshots(), explainedBy: warnings),
            differing: result.differing.isEmpty
                ? nil : result.differing.map { RawText(bytes: snapshot.base.appending($0)) })
        tell(report)
        return report
    }
}
