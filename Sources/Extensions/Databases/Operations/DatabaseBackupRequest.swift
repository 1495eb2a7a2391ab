import QuloudCore
import QuloudOwner
import QuloudServices

/// Backs up a database now, as it was backed up before: with its set, or by itself into the same vault.
package struct DatabaseBackupRequest: Operation {
    package static let name = "database-backup"
    package static let fabricNeed = FabricNeed.always

    /// As for `quloud database versions`.
    package var database: RawText
    /// Where relative paths start. Absolute.
    package var directory: RawText

    package init(_ database: RawText, from directory: RawText) {
        (self.database, self.directory) = (database, directory)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> BackupReport {
        let owner = try node.owner()
        let versions = try await DatabaseService(owner).versions(of: DatabaseName(database, from: directory))
        let newest = versions[versions.count - 1]
        guard !newest.snapshot.isOfUpload else {
            throw Failure(.usage, "this database is not on the node's machine", hint: "PUT its content instead")
        }
        let own = owner.sets.all.first { $0.paths.map { Array($0.utf8) } == [newest.path] }
        if let set = own ?? owner.sets.all.first(where: { $0.name == newest.snapshot.notes.set }) {
            return try await BackupRequest(set: set.name).run(in: node, emit: emit)
        }
        let vault = try await owner.context.vaults.epoch(newest.snapshot.manifest.epoch).name
        return try await BackupRequest(paths: [RawText(bytes: newest.path)], vault: vault).run(in: node, emit: emit)
    }
}
