import Glibc
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudOwner
import QuloudSQLite
import QuloudServices
import QuloudSystem

/// Changes the owner's root secret. The new one lies beside the old one until the catalog has a head that is signed with it: from that moment
/// on, and whatever happens then, it is the owner's.
struct RootKeys: Sendable {
    private let directory: DataDirectory

    init(_ directory: DataDirectory) { self.directory = directory }

    private var next: OwnerKeyFile { OwnerKeyFile(path: directory.nextOwnerKey) }

    /// The same where nobody has the catalog open: a node that runs has settled it when it opened.
    func settle(_ log: @Sendable (Note) -> Void) async throws {
        guard access(directory.nextOwnerKey, F_OK) == 0, directory.hasCatalog,
            ControlClient(path: directory.controlSocket) == nil
        else { return }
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

    /// - Parameter root: the new one. Its words were written down.
    func change(to root: SecretBytes, _ configuration: Configuration, logger: Logger, emit: @escaping Emit) async throws
        -> Int
    {
        let old = try await OwnerKeyFile(path: directory.ownerKey).open(PassphraseSource(configuration))
        return try await NodeAssembly.with(configuration, for: .command(needsFabric: true), logger: logger) {
            assembly in
            guard let owner = assembly.owner else { throw Failure(.notFound, "no owner found in \(directory.path)") }
            try next.write(root, lock: old.lock)
            let keys = try OwnerKeys(root: root)
            do {
                let copies = try await owner.service.changeRoot(to: keys, observer: OperationEvent.observer(emit))
                try moveIntoPlace()
                await handOutEscrow(under: keys, assembly, logger)
                return copies.kept.count
            } catch {
                // What a catalog says that just failed may not be what it says when it is opened again.
                if !(error is CatalogError) { try await settle(by: owner.service.context.catalog, logger.noting) }
                throw error
            }
        }
    }

    /// The words have changed whatever comes of it: status tells whether a member has it, and the node goes on trying.
    private func handOutEscrow(under keys: OwnerKeys, _ assembly: NodeAssembly, _ logger: Logger) async {
        guard let provider = assembly.provider else { return }
        do {
            try await HubRole.open(
                assembly.configuration, directory: directory, node: assembly.node, provider: provider, logger: logger,
                keys: keys, retirement: { try NodeRetirement(directory, owner: assembly.owner, holder: nil) },
                recorder: nil
            )?.handOutEscrow()
        } catch {
            logger.tell(
                .guestsUnheard, "cannot give members the re-encrypted broker key yet",
                [.error: .string(Failure(explaining: error).message)])
        }
    }

    private func moveIntoPlace() throws {
        let place = try FileDescriptor.open(Array(directory.path.utf8), O_RDONLY | O_DIRECTORY)
        try place.rename(Array("owner.key.next".utf8), in: place, to: Array("owner.key".utf8))
        try place.sync()
    }
}
