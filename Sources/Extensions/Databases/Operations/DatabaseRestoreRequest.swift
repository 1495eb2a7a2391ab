import QuloudCore
import QuloudServices

/// `quloud database restore`: a version of a database, or of all of them, as files that were found sound before they got their names.
package struct DatabaseRestoreRequest: Operation {
    package static let name = "database-restore"
    package static let fabricNeed = FabricNeed.always

    /// As it was typed; nil for all.
    package var database: RawText?
    /// Where relative paths start. Absolute.
    package var directory: RawText
    /// The newest version before that time, in milliseconds since 1970-01-01 UTC; nil for the newest of all.
    package var before: Int64?
    /// Absolute: the file, or a folder for it. For all databases a folder, below which each comes to its whole path.
    package var target: RawText
    package var overwrite: Bool

    package init(
        _ database: RawText?, from directory: RawText, before: Int64?, to target: RawText, overwrite: Bool
    ) {
        (self.database, self.directory, self.before) = (database, directory, before)
        (self.target, self.overwrite) = (target, overwrite)
    }

    package func check(in node: NodeServices) async throws { _ = try await chosen(node.owner()) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [DatabaseRestoreReport] {
        let owner = try node.owner()
        let versions = try await chosen(owner)
        let target = SystemPath.normalised(target.bytes)
        guard database == nil else {
            let isFolder = (try? await owner.tree.entry(at: target))?.kind == .directory
            let name = versions[0].saved.path.name
            let place = isFolder ? target + [UInt8(ascii: "/")] + name : target
            return [try await restore(versions[0], to: place, in: node, emit: emit)]
        }
        for dump in try await DatabaseService(owner).dumps(before: end) { emit(OperationEvent(dump.unrestored)) }
        var reports: [DatabaseRestoreReport] = []
        for version in versions {
            let place = target + version.path
            do {
                reports.append(try await restore(version, to: place, in: node, emit: emit))
            } catch {
                try Task.checkCancellation()
                var report = DatabaseRestoreReport(version, at: place)
                report.problem = Failure(explaining: error).message
                reports.append(report)
            }
        }
        return reports
    }

    private var end: Timestamp? { before.map { Timestamp(milliseconds: $0) } }

    private func chosen(_ owner: OwnerService) async throws -> [DatabaseVersion] {
        guard let database else {
            let all = try await DatabaseService(owner).databases(before: end)
            guard !all.isEmpty else { throw Failure.noDatabase() }
            return all
        }
        let versions = try await DatabaseService(owner).versions(of: DatabaseName(database, from: directory))
        guard let last = versions.last(where: { version in end.map { version.snapshot.createdAt < $0 } ?? true }) else {
            throw Failure(
                .notFound, "\(database) has no backup from before that time",
                hint: "run `quloud database versions \(Wording.argument(database.text))` to list its versions")
        }
        return [last]
    }

    private func restore(
        _ version: DatabaseVersion, to place: SystemPath, in node: NodeServices, emit: @escaping Emit
    ) async throws -> DatabaseRestoreReport {
        let owner = try node.owner()
        // What is there is read again, which follows no link.
        let place = await owner.tree.resolvePresent(place)
        let scratch: any RestoreScratch
        do throws(TreeError) {
            scratch = try node.openScratch(place, overwrite)
        } catch {
            throw Failure(
                .failed, "cannot restore to \(PathText.text(place)): \(error.description)",
                hint: "choose a path in a folder that you can write to")
        }
        let (notes, took) = try await owner.timed {
            try await owner.board.showing(.restore, version.snapshot.notes.set, to: OperationEvent.observer(emit)) {
                try await DatabaseReturn(owner.context, tree: owner.tree, observer: $0.observer)
                    .run(version.saved, of: version.snapshot, into: scratch)
            }
            return try await scratch.publish(version.saved.path)
        }
        await owner.note(
            .snapshotRestored(
                SnapshotRecord(version.snapshot), files: 1, bytes: UInt64(clamping: version.saved.size), failed: 0))
        for note in notes { emit(OperationEvent(Note(.fileUnrestored, subject: PathText.text(place), note))) }
        var report = DatabaseRestoreReport(version, at: place)
        report.seconds = took.inSeconds
        report.shrunk = try await DatabaseService(owner).warn(of: version, emit: emit)
        return report
    }
}

package struct DatabaseRestoreReport: Codable, Sendable, Equatable {
    package var path: RawText
    package var target: RawText
    package var snapshot: String
    package var takenAt: Int64
    package var bytes: Int64
    package var sha256: String
    package var seconds = 0.0
    /// Why the restore failed; nil if it succeeded.
    package var problem: String?
    /// When a later backup could not read the database; nil if this version is current.
    package var unreadAt: Int64?
    package var unreadReason: String?
    /// Losses at the source that concern the database in this snapshot; nil if there are none.
    package var shrunk: [Recoverability.ShrunkFolder]?
}

extension DatabaseRestoreReport {
    fileprivate init(_ version: DatabaseVersion, at place: SystemPath) {
        self.init(
            path: RawText(bytes: version.path), target: RawText(bytes: place),
            snapshot: version.snapshot.id.description, takenAt: version.snapshot.createdAt.milliseconds,
            bytes: version.saved.size, sha256: version.saved.sha256,
            unreadAt: version.supersededBy?.at.milliseconds, unreadReason: version.supersededBy?.reason)
    }
}
