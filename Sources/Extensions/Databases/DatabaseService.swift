import QuloudCore
import QuloudOwner
import QuloudServices

/// Finds the databases in an owner's snapshots.
package struct DatabaseService: Sendable {
    let owner: OwnerService
    var context: OwnerContext { owner.context }

    package init(_ owner: OwnerService) { self.owner = owner }

    /// Every database in the newest snapshot of each set, and of whatever was backed up without one, in order of their paths.
    /// - Parameter end: what was backed up from then on does not count.
    func databases(before end: Timestamp? = nil) async throws -> [DatabaseVersion] {
        struct Subject: Hashable {
            let set: String
            let roots: [TreePath]
        }
        var newest: [Subject: Snapshot] = [:]
        for snapshot in try await context.catalog.snapshots() where end.map({ snapshot.createdAt < $0 }) ?? true {
            let set = snapshot.notes.set
            newest[Subject(set: set, roots: set.isEmpty ? snapshot.roots : [])] = snapshot
        }
        var databases: [SystemPath: DatabaseVersion] = [:]
        for snapshot in newest.values.sorted(by: { $0.number < $1.number }) {
            for saved in try await owner.browser.databases(in: snapshot) {
                let version = DatabaseVersion(snapshot: snapshot, saved: saved)
                databases[version.path] = version
            }
        }
        return databases.values.sorted { $0.path.lexicographicallyPrecedes($1.path) }
    }

    /// What the snapshots have of one database, the oldest first.
    func versions(of name: DatabaseName) async throws -> [DatabaseVersion] {
        var fitting: [DatabaseVersion] = []
        for snapshot in try await context.catalog.snapshots() {
            fitting += try await owner.browser.databases(in: snapshot)
                .map { DatabaseVersion(snapshot: snapshot, saved: $0) }.filter(name.fits)
        }
        return try name.choice(of: fitting)
    }
}

extension DatabaseService {
    package func reports() async throws -> [DatabaseReport] {
        let drills = try await context.catalog.databaseDrills()
        let byPath = Dictionary(drills.map { ($0.path, $0) }, uniquingKeysWith: { $1 })
        return try await databases().map { version in
            let drill = byPath[version.path]
            return DatabaseReport(
                path: RawText(bytes: version.path), set: version.snapshot.notes.set,
                snapshot: version.snapshot.id.description, takenAt: version.snapshot.createdAt.milliseconds,
                bytes: version.saved.size, sha256: version.saved.sha256, drilledAt: drill?.finishedAt.milliseconds,
                problem: drill.flatMap { $0.problem.isEmpty ? nil : $0.problem })
        }
    }
}
