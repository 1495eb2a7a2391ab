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
        let known = try await snapshots(before: end)
        var databases: [SystemPath: DatabaseVersion] = [:]
        for snapshot in known.newestOfEach {
            for saved in try await owner.browser.databases(in: snapshot) {
                let version = DatabaseVersion(snapshot: snapshot, saved: saved)
                databases[version.path] = try await dated(version, among: known)
            }
        }
        return databases.values.sorted { $0.path.lexicographicallyPrecedes($1.path) }
    }

    func dumps(before end: Timestamp?) async throws -> [ServerDump] {
        ServerDump.newest(in: try await snapshots(before: end))
    }

    private func snapshots(before end: Timestamp?) async throws -> [Snapshot] {
        try await context.catalog.snapshots().filter { snapshot in
            !snapshot.isOfObject && end.map { snapshot.createdAt < $0 } ?? true
        }
    }

    /// The versions of every database that a name could mean, the oldest first.
    func fitting(_ name: DatabaseName) async throws -> [DatabaseVersion] {
        var fitting: [DatabaseVersion] = []
        for snapshot in try await context.catalog.snapshots() where !snapshot.isOfObject {
            fitting += try await owner.browser.databases(in: snapshot)
                .map { DatabaseVersion(snapshot: snapshot, saved: $0) }.filter(name.fits)
        }
        return fitting
    }

    /// What the snapshots have of one database, the oldest first.
    func versions(of name: DatabaseName) async throws -> [DatabaseVersion] {
        var read: [DatabaseVersion] = []
        for version in try await name.choice(of: fitting(name)) {
            let problem = try await problem(of: version)
            if problem == nil || read.last?.saved.digest != version.saved.digest { read.append(version) }
            if let problem { read[read.count - 1].supersededBy = (version.snapshot.createdAt, problem) }
        }
        return read
    }

    /// A backup that cannot read a database carries its last good version on. That version is as old as it was.
    private func dated(_ version: DatabaseVersion, among all: [Snapshot]) async throws -> DatabaseVersion {
        guard let problem = try await problem(of: version) else { return version }
        var found = version
        for snapshot in all.reversed()
        where snapshot.number < version.snapshot.number && snapshot.series == version.snapshot.series {
            let saved = try await owner.browser.databases(in: snapshot).first { $0.path == version.saved.path }
            guard let saved, saved.digest == version.saved.digest else { break }
            found = DatabaseVersion(snapshot: snapshot, saved: saved)
            if try await self.problem(of: found) == nil { break }
        }
        found.supersededBy = (version.snapshot.createdAt, problem)
        return found
    }

    /// Emits the losses at the source that concern a version, and returns them; nil if there are none.
    @discardableResult
    func warn(of version: DatabaseVersion, emit: Emit) async throws -> [Recoverability.ShrunkFolder]? {
        guard !version.snapshot.notes.shrinkMarks.isEmpty else { return nil }
        var caveats = SnapshotCaveats()
        caveats.shrunk = try await SnapshotCaveats(of: version.snapshot, in: [version.saved.path], owner).shrunk
        for note in caveats.notes { emit(.note(note)) }
        return caveats.isEmpty ? nil : caveats.shrunk
    }

    private func problem(of version: DatabaseVersion) async throws -> String? {
        guard version.snapshot.problems > 0 else { return nil }
        return try await owner.browser.annex(of: version.snapshot).problems.first { $0.path == version.saved.path }?
            .reason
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
