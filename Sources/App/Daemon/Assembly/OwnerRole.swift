import Glibc
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudLinks
import QuloudOwner
import QuloudSQLite
import QuloudServices
import QuloudSystem

/// The owner role, wired to its adapters.
struct OwnerRole: Sendable {
    let service: OwnerService
    private let catalog: SQLiteOwnerCatalog
    let fabric: ConnectedFabric<any OwnerFabric>?
    private let closed: ClosedMark

    /// - Parameter isRecovery: a recovery that cannot reach the broker makes do with the linked holders.
    static func open(
        _ configuration: Configuration, directory: DataDirectory, node: NodeID?, network: NodeNetwork,
        isRecovery: Bool, extensions: ExtensionList, logger: Logger
    ) async throws -> OwnerRole {
        let log = logger.noting
        let mustCheck = try !directory.catalogClosed.take() && directory.hasCatalog
        let catalog = try await SQLiteOwnerCatalog.open(at: directory.catalog)
        do {
            if mustCheck {
                try await ClosedMark.checking(directory.catalog, log) { try await catalog.checkIntegrity() }
            }
            try await RootKeys(directory).settle(by: catalog, log)
            let root = try await OwnerKeyFile(path: directory.ownerKey).open(PassphraseSource(configuration)).root
            let keys = try OwnerKeys(root: root)
            try await check(catalog, belongsTo: keys, directory)
            // What the configuration asks for now is what everything is measured by.
            if !configuration.owner.readOnly { try await catalog.setQuorum(to: configuration.owner.quorum) }
            let side = try await network.owner()
            var settings = OwnerSettings(configuration)
            if side?.isCutOff == true {
                settings.linkPatience = settings.brokerPatience
                settings.brokerPatience = .zero
                settings.hasBroker = !isRecovery && network.links?.isRescued != true
            }
            let context = OwnerContext(
                keys: keys, catalog: catalog, fabric: side?.fabric ?? DisconnectedFabric(), time: SystemTime(),
                entropy: SystemEntropy(), settings: settings, ownNode: node, limits: network.limits,
                databases: DatabaseChild(folder: directory.copies), links: side?.linked, accounts: SystemAccounts())
            let tree = FileSourceTree(timeout: configuration.owner.readTimeout)
            var folders = OwnerService.OwnFolders()
            for path in [directory.path, directory.blobs(configuration.holder)] {
                folders.own.append(await tree.resolvePresent(Array(path.utf8)))
            }
            folders.excludes = configuration.owner.excludes
            folders.home = HomeFolder(ConfigurationPaths.current(environment: Environment.all()).home)
            folders.host = configuration.node.shownName
            folders.mounts = { MountTable.read().filter { $0.type == "fuse.quloud" }.map(\.folder) }
            let all = configuration.backups.map(BackupSet.init)
            let sets = BackupSets(
                all, commands: ShellCommands(), afterCommands: AfterCommandFile(directory).open(for: all),
                failedFiles: FailedFilesFile(directory).open(for: all))
            let service = OwnerService(
                context, tree: tree, folders: folders, sets: sets, plan: .init(configuration),
                onlyIf: configuration.limits.onlyIf, extensions: extensions, logger: logger,
                resting: Allocator.givesBackFreedMemory)
            return OwnerRole(
                service: service, catalog: catalog, fabric: side?.connection, closed: directory.catalogClosed)
        } catch {
            try? await catalog.close()
            throw error
        }
    }

    var mailboxes: [MailboxRecord] {
        get async throws { try await catalog.mailboxes() }
    }

    var linkChanges: (@Sendable () -> AsyncStream<LinkChange>)? { fabric?.linkChanges }
    var broker: (@Sendable () -> BrokerFacts)? { fabric?.broker }
    var hostNews: (@Sendable () -> AsyncStream<HostNews>)? { fabric?.hostNews }
    var askHost: AskHost? { fabric?.askHost }

    func close() async {
        await fabric?.close()
        await closed.closing { try await catalog.close() }
    }

    /// A catalog made with other keys would mix two owners' histories.
    private static func check(
        _ catalog: SQLiteOwnerCatalog, belongsTo keys: OwnerKeys, _ directory: DataDirectory
    ) async throws {
        let foreign = Failure(
            .wrongKey, "\(directory.catalog) was created with a different owner key than \(directory.ownerKey)",
            hint: "restore the matching owner key or catalog")
        if let head = try await catalog.head() {
            guard let known = try? CatalogHead.verified(head.bytes), known.key == keys.headKey else { throw foreign }
        }
        // Of a change of keys that was interrupted, one may be the other's.
        if try await catalog.head() == nil, let mailbox = try await catalog.mailboxes().first {
            guard try keys.mailbox(number: mailbox.number).publicKey == mailbox.id.value else { throw foreign }
        }
    }
}

extension OwnerSchedule.Plan {
    init(_ configuration: Configuration) {
        self.init()
        audits = configuration.audit.automatic
        samplePerDay = configuration.audit.samplePerDay
        heals = configuration.heal.automatic
        reconnectTime = configuration.runsSharedBroker ? .seconds(15) : .zero
    }
}

extension OwnerSettings {
    init(_ configuration: Configuration) {
        self.init()
        let owner = configuration.owner
        site = configuration.node.label
        machine = MachineIdentity.current
        quorum = owner.quorum
        pieces = PieceCounts(owner.pieces)
        lease = owner.lease
        guardFor = owner.guardFor
        cutting = Cutting(rawValue: owner.chunking.rawValue) ?? .content
        compressionLevel = owner.compressionLevel
        memoryMax = owner.memoryMax
        oneFileSystem = owner.oneFileSystem
        readsOnly = owner.readOnly
        coverWithin = configuration.audit.coverWithin
        retryAfter = configuration.audit.retryAfter
        grace = configuration.audit.grace
        auditBatchBytes = configuration.audit.batchBytes
        brokerPatience = configuration.fabric.patience
        placement.returnPatience = min(configuration.fabric.patience, .seconds(90))
        drillWithin = configuration.drill.within
        missedAfter = configuration.owner.missedAfter
    }
}
