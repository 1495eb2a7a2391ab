import Glibc
import QuloudConfiguration
import QuloudControl
import QuloudCore
import QuloudOwner
import QuloudSQLite
import QuloudServices
import QuloudSystem

/// An owner's node beside the one that runs, for as long as a command takes. Root restores with it: the daemon may write nowhere, and give
/// files to nobody. It works with a copy of the catalog, and tells the daemon afterwards which copies holders did not deliver.
struct OwnerBeside: Sendable {
    let configuration: Configuration
    /// One more store to read from, and how the user has named it.
    var source: (store: Configuration.Store, choice: StoreChoice)?

    private var running: DataDirectory { configuration.directory }

    /// Files that tell who the node is, and how it enters the fabric.
    private static let identity = [
        "node.key", "owner.key", "login.nk", "authority.pem", "friends", "members.json", "peers", "offer.json",
    ]

    private static let prefix = Array(".beside-".utf8)

    func with<Value: Sendable>(
        logger: Logger, emit: @escaping Emit, _ body: @escaping @Sendable (NodeServices) async throws -> Value
    ) async throws -> Value {
        let name = Self.prefix + Array("\(getpid())".utf8)
        let parent = try FileDescriptor.open(Array(running.path.utf8), O_RDONLY | O_DIRECTORY)
        try removeLeftovers(in: parent)
        let directory = DataDirectory(path: running.path + "/" + String(decoding: name, as: UTF8.self))
        try directory.create()
        defer { try? parent.removeTree(name) }
        for file in Self.identity where access("\(running.path)/\(file)", F_OK) == 0 {
            guard link("\(running.path)/\(file)", "\(directory.path)/\(file)") == 0 else {
                throw Failure(
                    .failed, "cannot create working files in \(running.path): \(Errno(errno, "link"))",
                    hint: "check the disk")
            }
        }
        try await OwnerKeyFile.pool.run { [running] in try Database.copy(running.catalog, to: directory.catalog) }
        // It is new: there is nothing in it to be checked.
        await directory.catalogClosed.closing {}
        let hasDaemon = running.daemon.isThere
        return try await Node.with(
            try configuration(in: directory), for: .command(needsFabric: true), logger: logger
        ) {
            var services = $0.services
            services.restoreHold = RestoreHold(in: running.state)
            services.helper = running.helper(isDaemon: false)
            // The daemon goes on signing catalog heads, which are not another machine's.
            (try? services.owner())?.history.originalHistory = { [running] in
                (try? await OwnerKeyFile.pool.run { try SQLiteOwnerCatalog.history(at: running.catalog) }) ?? []
            }
            guard hasDaemon, let context = (try? services.owner())?.context else { return try await body(services) }
            let (faults, earlier) = (
                context.faults, Set(try await context.catalog.proposals(limit: .max).map(\.entry))
            )
            faults.startKeeping()
            do {
                let value = try await body(services)
                await passOn(faults, emit: emit)
                await passOnRestores(in: context.catalog, besides: earlier, emit: emit)
                return value
            } catch {
                await passOn(faults, emit: emit)
                throw error
            }
        }
    }

    private func passOn(_ faults: RetrievalFaults, emit: @escaping Emit) async {
        do {
            for request in RetrievalFaultsRequest.requests(for: faults) {
                _ = try await running.daemon.perform(request, emit: emit)
            }
        } catch {
            let text =
                "could not tell the daemon about the replicas that were not delivered "
                + "(\(Failure(explaining: error).message)); run `quloud audit --all`"
            emit(.note(NoteReport(isWarning: true, text: text)))
        }
    }

    private func passOnRestores(in catalog: any OwnerCatalog, besides earlier: Set<CustodyEntry>, emit: @escaping Emit)
        async
    {
        do {
            let entries = try await catalog.proposals(limit: .max).map(\.entry).filter { !earlier.contains($0) }
            guard let request = NoteRestoresRequest(entries) else { return }
            _ = try await running.daemon.perform(request, emit: emit)
        } catch {
            let text = "could not add the restore to the custody log: \(Failure(explaining: error).message)"
            emit(.note(NoteReport(isWarning: true, text: text)))
        }
    }

    /// Of commands that were killed.
    private func removeLeftovers(in parent: FileDescriptor) throws {
        for name in try parent.names() where name.starts(with: Self.prefix) {
            let process = String(decoding: name.dropFirst(Self.prefix.count), as: UTF8.self)
            if access("/proc/\(process)", F_OK) != 0 { try parent.removeTree(name) }
        }
    }

    private func configuration(in directory: DataDirectory) throws -> Configuration {
        var beside = configuration
        beside.node.dataDirectory = directory.path
        beside.holder.enabled = false
        beside.links.isBesideDaemon = true
        // No holder uses a rescued node's own broker, and naming it would hide that the node depends on its links.
        if var found = source?.store {
            try source?.choice.keepCredentials(for: &found, in: directory)
            beside.stores = beside.stores.including(found)
        }
        if beside.fabric.broker == .embedded, !RescuedNode.isHere(configuration), !beside.needsNoBroker,
            running.daemon.isThere
        {
            try beside.fabric.enterBroker(of: configuration)
        } else if beside.fabric.broker == .embedded, source != nil {
            // Without the daemon, no peer can be reached through this node's broker.
            beside.broker = Configuration().broker
        }
        return beside
    }
}
