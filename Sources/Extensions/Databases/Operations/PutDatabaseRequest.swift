import QuloudCore
import QuloudOwner
import QuloudServices

/// Stores an SQLite file that a program has uploaded, as a new version of `/quloud-databases/NAME`.
package struct PutDatabaseRequest: Operation {
    package static let name = "put-database"
    package static let fabricNeed = FabricNeed.always
    package static let sizeMax = 16 << 30

    package var database: String
    /// Where the upload lies on this machine.
    package var file: RawText

    package init(_ database: String, from file: RawText) { (self.database, self.file) = (database, file) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> BackupReport {
        let owner = try node.owner()
        guard TreePath.isName(database.utf8), database.plain(sizeMax: 255) == database else {
            throw Failure(
                .usage, "this is not a valid name for an uploaded database",
                hint: "use up to 255 bytes, without slashes or control characters")
        }
        let path = Array((Snapshot.uploadsFolder + database).utf8)
        try await requireName(for: path, of: owner)
        let location = try await owner.tree.resolve(file.bytes)
        try await requireDatabase(at: location, of: owner)
        var backup = BackupRequest(paths: [])
        backup.tags = [Snapshot.uploadTag]
        return try await backup.run(onReceived: SourcePlace(path, at: location), in: node, emit: emit)
    }

    /// A token that may only start the backup of a local database must not change what its name stands for.
    private func requireName(for path: SystemPath, of owner: OwnerService) async throws {
        let snapshots = try await owner.context.catalog.snapshots()
        if snapshots.contains(where: { $0.isOfUpload && $0.roots.map($0.base.appending) == [path] }) { return }
        let namesakes = try await DatabaseService(owner).fitting(DatabaseName(RawText(database), from: "/"))
        guard namesakes.isEmpty, !owner.sets.all.contains(where: { $0.name == database }) else {
            throw Failure(
                .locked, "a database or backup set on the node's machine already has this name",
                hint: "upload under another name")
        }
    }

    private func requireDatabase(at location: SystemPath, of owner: OwnerService) async throws {
        let hint = "send a copy made with SQLite's backup API or VACUUM INTO, as the request's whole body"
        let header = try await owner.tree.open(location).read(at: 0, count: DatabaseFormat.headerCount)
        guard DatabaseFormat.isDatabase(header) else {
            throw Failure(.usage, "the upload is not an SQLite database", hint: hint)
        }
        do throws(DatabaseCopyError) {
            try await owner.context.databases?.check(location)
        } catch {
            // The backup checks its own copy again, and reports anything less than damage.
            if error.kind == .damaged { throw Failure(.usage, "the upload was not stored: \(error)", hint: hint) }
        }
    }
}
