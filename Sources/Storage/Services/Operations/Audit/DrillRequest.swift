import QuloudCore
import QuloudOwner

/// `quloud drill`: whether files really come back.
package struct DrillRequest: Operation {
    package static let name = "drill"
    package static let fabricNeed = FabricNeed.always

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
            for snapshot in try await chosen(owner) {
                reports.append(try await owner.drill(snapshot, files: files, observer: OperationEvent.observer(emit)))
            }
            return reports
        }
    }

    private func chosen(_ owner: OwnerService) async throws -> [Snapshot] {
        let newest = try await owner.newestOfEachSet()
        guard !newest.isEmpty else {
            throw Failure(.notFound, "there are no snapshots yet", hint: "run `quloud backup FOLDER` to make one")
        }
        return try sets.isEmpty
            ? newest
            : sets.map { name in
                guard let snapshot = newest.first(where: { $0.notes.set == name }) else {
                    throw Failure(
                        .notFound, "backup set \(name) has no snapshots",
                        hint: "run `quloud snapshots` to list the snapshots of each set")
                }
                return snapshot
            }
    }
}

package struct DrillReport: Codable, Sendable, Equatable {
    /// The backup set; empty for snapshots without one.
    package var set: String
    package var snapshot: String
    package var files: Int
    package var bytes: Int64
    /// Files that were compared byte by byte with those on this machine.
    package var compared: Int
    /// Files that could not be restored correctly.
    package var failed: [RawText]
    package var firstFileSeconds: Double?
    package var seconds: Double
    /// Folders that were empty or much smaller in this snapshot, so the drill says little about them.
    package var shrunk: [Recoverability.ShrunkFolder]?
}

extension OwnerService {
    package static let filesPerDrill = 20

    func newestOfEachSet() async throws -> [Snapshot] {
        var newest: [String: Snapshot] = [:]
        for snapshot in try await context.catalog.snapshots().withoutTables { newest[snapshot.notes.set] = snapshot }
        return newest.values.sorted { $0.notes.set < $1.notes.set }
    }

    func drill(_ snapshot: Snapshot, files: Int, observer: @escaping Observer) async throws -> DrillReport {
        let (result, took) = try await timed {
            try await board.showing(.drill, snapshot.notes.set, to: observer) { shown in
                try await Drill(context, tree: tree, observer: shown.observer).run(snapshot, files: files)
            }
        }
        try await context.catalog.note(
            DrillNote(
                set: snapshot.notes.set, finishedAt: context.time.now, files: result.files, bytes: result.bytes,
                failed: result.failed.count, firstFile: result.firstFile?.wholeMilliseconds ?? 0))
        await note(
            .drillDone(
                set: snapshot.notes.set, files: UInt64(clamping: result.files), bytes: UInt64(clamping: result.bytes),
                failed: UInt64(clamping: result.failed.count)))
        let report = DrillReport(
            set: snapshot.notes.set, snapshot: snapshot.id.description, files: result.files, bytes: result.bytes,
            compared: result.compared,
            failed: result.failed.map { RawText(bytes: snapshot.base.appending($0)) },
            firstFileSeconds: result.firstFile?.inSeconds, seconds: took.inSeconds,
            shrunk: snapshot.shrunkFolders(among: try await context.catalog.snapshots()))
        tell(report)
        return report
    }
}
