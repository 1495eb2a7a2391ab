import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSystem

extension DatabaseService {
    /// A scheduled drill is to cost little.
    private static let drilledSizeMax: Int64 = 256 << 20

    /// Restores each as after the loss of this machine, into a folder that is gone afterwards. One that fails stops no other.
    func drill(_ versions: [DatabaseVersion], observer: @escaping Observer) async throws -> [DatabaseDrillReport] {
        guard let copier = context.databases else {
            throw Failure(.failed, "this build cannot run database drills", hint: "use the standard quloud program")
        }
        try await owner.requireDisks(to: "run a drill", for: versions.map(\.snapshot))
        var reports: [DatabaseDrillReport] = []
        for version in versions {
            let (problem, took) = try await owner.timed { () async throws -> String? in
                do {
                    let scratch = try copier.openScratch()
                    try await owner.board.showing(.drill, version.snapshot.notes.set, to: observer) {
                        try await DatabaseReturn(context, tree: owner.tree, isDrill: true, observer: $0.observer)
                            .run(version.saved, of: version.snapshot, into: scratch)
                    }
                    return nil
                } catch {
                    try Task.checkCancellation()
                    return Failure(explaining: error).message
                }
            }
            try await context.catalog.note(
                DatabaseDrillNote(path: version.path, finishedAt: context.time.now, problem: problem ?? ""))
            reports.append(
                DatabaseDrillReport(
                    path: RawText(bytes: version.path), snapshot: version.snapshot.id.description,
                    takenAt: version.snapshot.createdAt.milliseconds, bytes: version.saved.size,
                    seconds: took.inSeconds, problem: problem))
        }
        tell(reports)
        return reports
    }

    /// By schedule: those that were not tried for so long, but for large ones, which cost their size on the line.
    func drillDatabases(notTriedFor age: Duration, observer: @escaping Observer) async throws {
        let tried = try await context.catalog.databaseDrills()
        let all = try await databases()
        let gone = Set(tried.map(\.path)).subtracting(all.map(\.path))
        if !gone.isEmpty { try await context.catalog.forgetDrills(of: Array(gone)) }
        let fresh = tried.filter { $0.problem.isEmpty && $0.finishedAt.isWithin(age, before: context.time.now) }.map(
            \.path)
        let due = all.filter { $0.saved.size <= Self.drilledSizeMax && !fresh.contains($0.path) }
        if !due.isEmpty { _ = try await drill(due, observer: observer) }
    }

    private func tell(_ reports: [DatabaseDrillReport]) {
        let failed = reports.count { $0.problem != nil }
        let total = Wording.count(reports.count, "database")
        let text = failed == 0 ? "drill passed: restored and opened \(total)" : "drill failed for \(failed) of \(total)"
        owner.logger.tell(
            .drillFinished, text,
            [
                .files: .integer(reports.count - failed), .failed: .integer(failed),
                .seconds: .number(reports.reduce(0) { $0 + $1.seconds }),
            ])
    }
}
