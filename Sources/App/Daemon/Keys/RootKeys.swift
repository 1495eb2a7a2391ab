import Glibc
import QuloudControl
import QuloudCore
import QuloudFiles
import QuloudSQLite
import QuloudSystem

/// Changes the owner's root secret. The new one lies beside the old one until the catalog has a head that is signed with it: from that moment
/// on, and whatever happens then, it is the owner's.
struct RootKeys: Sendable {
    let directory: DataDirectory

    init(_ directory: DataDirectory) { self.directory = directory }

    var next: OwnerKeyFile { OwnerKeyFile(path: directory.nextOwnerKey) }

    /// The same where nobody has the catalog open: a node that runs has settled it when it opened.
    func settle(_ log: @Sendable (Note) -> Void) async throws {
        guard access(directory.nextOwnerKey, F_OK) == 0, directory.hasCatalog, !directory.daemon.isThere else { return }
        let lock = try DirectoryLock(Array(directory.path.utf8))
        defer { lock.close() }
        let catalog = try await SQLiteOwnerCatalog.open(at: directory.catalog)
        do { try await settle(by: catalog, log) } catch {
            try? await catalog.close()
            throw error
        }
        try await catalog.close()
    }

    /// Ends a change that was interrupted, one way or the other.
    func settle(by catalog: any SnapshotCatalog, _ log: @Sendable (Note) -> Void) async throws {
        guard access(directory.nextOwnerKey, F_OK) == 0 else { return }
        // Without a head this is not the catalog that a change was made in.
        guard let record = try await catalog.head(), let head = try? CatalogHead.verified(record.bytes) else { return }
        if try head.key == next.headKey() {
            try moveIntoPlace()
            log(Note(.wordsChanged, subject: directory.ownerKey, "the new recovery phrase is now in effect"))
        } else {
            _ = try AtomicFile.remove(Array(directory.nextOwnerKey.utf8))
            log(
                Note(
                    .wordsKept, subject: directory.ownerKey,
                    "the change of recovery phrase was interrupted; only the old phrase is valid"
                )
            )
        }
    }

    func moveIntoPlace() throws {
        let place = try FileDescriptor.open(Array(directory.path.utf8), O_RDONLY | O_DIRECTORY)
        try place.rename(Array("owner.key.next".utf8), in: place, to: Array("owner.key".utf8))
        try place.sync()
    }
}
