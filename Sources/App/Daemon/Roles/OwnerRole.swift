import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudOwner
import QuloudRuntime
import QuloudSQLite
import QuloudServices
import QuloudSystem

/// The owner role, wired to its adapters.
struct OwnerRole: Sendable {
    /// It is replaced when the configuration changes.
    let current: Latest<OwnerService>
    private let catalog: SQLiteOwnerCatalog
    private let directory: DataDirectory
    private var isUnchecked: Latest<Bool> { service.context.releaseLock.isSuspended }

    var service: OwnerService { current.value }

    /// - Parameters:
    ///   - lateCheck: for an owner that runs long enough to check a large catalog meanwhile.
    ///   - makeService: gets the keys and the catalog.
    static func open(
        _ configuration: Configuration, in environment: NodeEnvironment, lateCheck: LateCheck?,
        makeService: (OwnerKeys, SQLiteOwnerCatalog) async -> OwnerService
    ) async throws -> OwnerRole {
        let directory = environment.directory
        let log = environment.logger.noting
        if let missing = directory.missingCatalog { throw missing }
        var isWhole = try directory.catalogClosed.take() || !directory.hasCatalog
        let catalog = try await SQLiteOwnerCatalog.open(at: directory.catalog)
        do {
            if !isWhole, lateCheck?.postpones(directory.catalog) != true {
                try await ClosedMark.checking(directory.catalog, log) { try await catalog.checkIntegrity() }
                isWhole = true
            }
            try await RootKeys(directory).settle(by: catalog, log)
            let root = try await OwnerKeyFile(path: directory.ownerKey).open(PassphraseSource(configuration)).root
            if RootSecret.isPseudonym(root), configuration.isRecognisable { throw PseudonymRefusal.exposing }
            let keys = try OwnerKeys(root: root)
            try await check(catalog, belongsTo: keys, directory)
            if !FileAccess.exists(directory.catalogMark) {
                // A full disk must not stop the owner. The next start tries again.
                try? AtomicFile.write([], to: Array(directory.catalogMark.utf8), permissions: 0o600)
            }
            // What the configuration asks for now is what everything is measured by.
            if !configuration.owner.readOnly { try await catalog.setQuorum(to: environment.replicas(configuration)) }
            let service = await makeService(keys, catalog)
            service.sources.connect(to: environment)
            service.context.releaseLock.isSuspended.set(!isWhole)
            return OwnerRole(current: Latest(service), catalog: catalog, directory: directory)
        } catch {
            // With the mark, the next attempt need not check the catalog again.
            let isSound = isWhole && !(error is CatalogError)
            await directory.catalogClosed.closing(isWhole: isSound) { try await catalog.close() }
            throw error
        }
    }

    var mailboxes: [MailboxRecord] {
        get async throws { try await catalog.mailboxes() }
    }

    /// Checks the catalog, if that was left for when the owner runs.
    func finishOpening(with check: LateCheck) async throws {
        guard isUnchecked.value else { return }
        try await check.run(on: directory.catalog, service.logger.noting)
        isUnchecked.set(false)
    }

    func close() async {
        await directory.catalogClosed.closing(isWhole: !isUnchecked.value) { try await catalog.close() }
    }

    /// A catalog made with other keys would mix two owners' histories.
    static func check(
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
        checkpointInterval = owner.checkpointInterval
        oneFileSystem = owner.oneFileSystem
        readsOnly = owner.readOnly
        namesSources = true
        coverWithin = configuration.audit.coverWithin
        dailyHour = DailyHour(configuration.node.dailyHour)
        retryAfter = configuration.audit.retryAfter
        grace = configuration.audit.grace
        auditBatchBytes = configuration.audit.batchBytes
        brokerPatience = configuration.fabric.patience
        placement.returnPatience = min(configuration.fabric.patience, .seconds(90))
        drillWithin = configuration.drill.within
        missedAfter = configuration.owner.missedAfter
    }
}
