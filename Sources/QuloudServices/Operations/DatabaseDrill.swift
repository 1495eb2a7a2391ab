import QuloudCore

/// `quloud database drill`: whether databases come back, and open.
package struct DatabaseDrillRequest: Operation {
    package static let name = "database-drill"
    package static let fabricNeed = FabricNeed.always

    /// As they were typed; empty for all.
    package var databases: [RawText]
    /// Where relative paths start. Absolute.
    package var directory: RawText

    package init(_ databases: [RawText], from directory: RawText) {
        (self.databases, self.directory) = (databases, directory)
    }

    package func check(in node: NodeServices) async throws { _ = try await chosen(node.owner()) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [DatabaseDrillReport] {
        let owner = try node.owner()
        return try await owner.drill(chosen(owner), observer: OperationEvent.observer(emit))
    }

    private func chosen(_ owner: OwnerService) async throws -> [DatabaseVersion] {
        var versions: [DatabaseVersion] = []
        for typed in databases {
            versions += try await owner.versions(of: DatabaseName(typed, from: directory)).suffix(1)
        }
        if databases.isEmpty { versions = try await owner.databases() }
        guard !versions.isEmpty else {
            throw Failure(.notFound, "no snapshot has a database", hint: "a backup finds SQLite databases by itself")
        }
        return versions
    }
}

package struct DatabaseDrillReport: Codable, Sendable, Equatable {
    package var path: RawText
    package var snapshot: String
    package var takenAt: Int64
    package var bytes: Int64
    package var seconds: Double
    /// Why it did not come back; nil when it did.
    package var problem: String?
}

extension OwnerService {
    /// Restores each as after the loss of this machine, into a folder that is gone afterwards. One that fails stops no other.
    func drill(_ versions: [DatabaseVersion], observer: @escaping Observer) async throws -> [DatabaseDrillReport] {
        guard let copier = context.databases else {
            throw Failure(.failed, "this program cannot try databases", hint: "use quloud")
        }
        var reports: [DatabaseDrillReport] = []
        for version in versions {
            let (problem, took) = try await timed { () async throws -> String? in
                do {
                    let scratch = try copier.openScratch()
                    try await board.showing(.drill, version.snapshot.notes.set, to: observer) {
                        try await DatabaseReturn(context, tree: tree, isDrill: true, observer: $0.observer)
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
        let fresh = tried.filter { $0.problem.isEmpty && context.time.now.since($0.finishedAt) < age }.map(\.path)
        let due = all.filter { $0.saved.size <= Drill.fileSizeMax && !fresh.contains($0.path) }
        if !due.isEmpty { _ = try await drill(due, observer: observer) }
    }
}
