import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudLinks
import QuloudOwner
import QuloudServices
import QuloudSystem

/// A node put together: the lock on its data directory, its broker, its roles. Everything is wired here, in the two
/// role files and in `OpenExtensions`, and nowhere else. A class, because every copy of a struct this large costs 40 kB of code.
final class NodeAssembly: Sendable {
    enum Purpose: Sendable {
        /// With what is to be told while the broker is waited for.
        case daemon(BrokerWait)
        /// A command in its own process: the owner role only, with or without the broker.
        case command(needsFabric: Bool)
        /// The same with the broker, on an owner that is not whole yet.
        /// - Parameter isRescue: it links to friends' nodes that the operator named.
        case recovery(isRescue: Bool)
    }

    let configuration: Configuration
    let directory: DataDirectory
    let node: NodeID
    let provider: NATSProvider?
    let links: LinkRole?
    private let peers: PeerBook
    let owner: OwnerRole?
    let holder: HolderRole?
    let hub: HubRole?
    let hosting: HostingRole?
    let answering: AnsweringRole?
    let friends: FriendBook
    private let extensions: OpenExtensions
    private let hold: DirectoryHold
    /// Unless whoever opened it holds the directory.
    private let isOwnHold: Bool

    private init(
        configuration: Configuration, directory: DataDirectory, node: NodeID, provider: NATSProvider?, links: LinkRole?,
        peers: PeerBook, owner: OwnerRole?, holder: HolderRole?, hub: HubRole?, hosting: HostingRole?,
        answering: AnsweringRole?, friends: FriendBook, extensions: OpenExtensions, hold: DirectoryHold, isOwnHold: Bool
    ) {
        self.configuration = configuration
        self.directory = directory
        self.node = node
        self.provider = provider
        self.links = links
        self.peers = peers
        self.owner = owner
        self.holder = holder
        self.hub = hub
        self.hosting = hosting
        self.answering = answering
        self.friends = friends
        self.extensions = extensions
        self.hold = hold
        self.isOwnHold = isOwnHold
    }

    /// - Parameter held: the data directory, if the caller holds it already, and `logger` writes its journal.
    static func open(
        _ configuration: Configuration, for purpose: Purpose, logger: Logger, under held: DirectoryHold? = nil
    ) async throws -> NodeAssembly {
        let directory = DataDirectory(path: configuration.node.dataDirectory)
        try directory.requireNode()
        try directory.requireUser()
        try directory.checkFileSystem(configuration.holder)
        let hold = try held ?? DirectoryHold(directory)
        let logger = held == nil ? hold.recording(logger) : logger
        let keys = try NodeKeys(secret: SecretFile.node.read(directory.nodeKey))
        let log = logger.noting
        let peers = PeerFile(directory).book(log)
        var network = try await NodeNetwork.open(
            configuration, for: purpose, directory: directory, keys: keys, peers: peers, logger: logger)
        let (provider, links) = (network.provider, network.links)
        var owner: OwnerRole?
        var opened: OpenExtensions?
        var coHost: CoHostRole?
        do {
            coHost = try await CoHostRole.open(
                configuration, directory: directory, keys: keys, network: network, logger: logger)
            try await network.awaitBroker(for: purpose, isCoHost: await coHost?.isServing == true)
            let hasOwner =
                configuration.owner.enabled && directory.hasOwner && (purpose.isRecovery || !directory.isRecovering)
            let extensions = await OpenExtensions.open(
                configuration, directory: directory, keys: keys, hasOwner: hasOwner, logger: logger)
            opened = extensions
            if hasOwner {
                owner = try await OwnerRole.open(
                    configuration, directory: directory, node: keys.id, network: network,
                    isRecovery: purpose.isRecovery,
                    extensions: extensions.list, logger: logger)
            }
            if case .daemon = purpose { _ = owner?.service.context.broker.listen(log) }
            var holder: HolderRole?
            if case .daemon = purpose, configuration.holder.enabled, let provider {
                let own = owner.map { owner in OwnMailboxes { try await owner.mailboxes.map(\.id) } }
                holder = try await HolderRole.open(
                    configuration, directory: directory, keys: keys, provider: provider, network: network,
                    extensions: extensions.list, logger: logger, isOwn: { await own?.contains($0) ?? false })
            }
            try await Succession.complete(configuration, in: directory, node: keys.id) {
                try NodeRetirement(directory, owner: owner, holder: holder)
            }
            var hub: HubRole?
            if !purpose.isOfCommand, let provider {
                hub = try await HubRole.open(
                    configuration, directory: directory, node: keys.id, provider: provider, logger: logger,
                    keys: owner?.service.context.keys,
                    retirement: { [owner, holder] in try NodeRetirement(directory, owner: owner, holder: holder) },
                    recorder: purpose.isRecovery ? nil : owner?.service, reachability: links?.reachability)
            }
            var answering: AnsweringRole?
            if case .daemon = purpose {
                answering = try AnsweringRole(
                    extensions.list, for: owner?.service, as: keys.id, network: network, hasHolder: holder != nil)
            }
            let friends =
                hub?.service.friends ?? FriendBook(directory, node: keys.id, name: configuration.node.shownName)
            try extensions.list.required(RepairExtension.self).use(friends)
            if let fabric = holder?.fabric {
                links?.start(following: friends, over: fabric)
            } else if let fabric = owner?.fabric {
                links?.start(following: friends, over: fabric)
            }
            let hosting = HostingRole(
                directory, keys: keys, network: network, friends: friends, hub: hub, coHost: coHost,
                broker: holder?.broker ?? owner?.broker)
            return NodeAssembly(
                configuration: configuration, directory: directory, node: keys.id, provider: provider, links: links,
                peers: peers, owner: owner, holder: holder, hub: hub, hosting: hosting, answering: answering,
                friends: friends,
                extensions: extensions,
                hold: hold, isOwnHold: held == nil)
        } catch {
            links?.close()
            await owner?.close()
            await opened?.close()
            await coHost?.close()
            await provider?.close()
            throw error
        }
    }

    /// Opens a node for as long as `body` takes.
    static func with<Value: Sendable>(
        _ configuration: Configuration, for purpose: Purpose, logger: Logger, under held: DirectoryHold? = nil,
        _ body: (NodeAssembly) async throws -> Value
    ) async throws -> Value {
        let assembly = try await open(configuration, for: purpose, logger: logger, under: held)
        do {
            let value = try await body(assembly)
            await assembly.close()
            return value
        } catch {
            await assembly.close()
            throw error
        }
    }

    func close() async {
        links?.close()
        await holder?.close()
        await owner?.close()
        await extensions.close()
        await hosting?.close()
        await provider?.close()
        if isOwnHold { hold.close() }
    }

    /// Of a link that the daemon uses all the time.
    var linkChanges: (@Sendable () -> AsyncStream<LinkChange>)? { holder?.linkChanges ?? owner?.linkChanges }

    var hostNews: (@Sendable () -> AsyncStream<HostNews>)? { holder?.hostNews ?? owner?.hostNews }

    var askHost: AskHost? { holder?.askHost ?? owner?.askHost }

    /// What operations work with.
    /// - Parameter isDaemon: and not a command of its own.
    func services(isDaemon: Bool) -> NodeServices {
        var services = NodeServices(
            node: node, dataDirectory: directory.path, isRunning: isDaemon,
            owner: owner.map { .success($0.service) } ?? .failure(noOwner),
            openTarget: { (root, overwrite) throws(TreeError) in try FileRestoreTree(root: root, overwrite: overwrite)
            },
            openScratch: { (place, overwrite) throws(TreeError) in
                try FileRestoreScratch(for: place, overwrite: overwrite)
            },
            openStream: { PipedTree(name: $0.name.bytes, pipe: $0.pipe.bytes) },
            openStore: { try await DiskNode(folder: $0.text).open() }
        ) { [configuration, directory, holder] in
            if let holder { return try await holder.status() }
            guard configuration.holder.enabled else { return nil }
            return try await HolderRole.offlineStatus(configuration, directory: directory)
        } machineStatus: { [configuration, directory, broker, links, hosting, upkeep = RecoveryUpkeep(self)] in
            var status = Surroundings(configuration: configuration, directory: directory).status(broker?())
            status.links = links?.status
            status.hub = await hosting?.status(isFresh: false)
            if status.hub?.isCluster == true, status.hub?.isWorking == false { status.isBrokerAway = true }
            status.recoveryGaps = await upkeep?.gaps()
            return status
        }
        (services.journal, services.hooks) = (hold.journal, hold.hooks)
        services.notifying = configuration.notifies.map(Hook.init)
        (services.host, services.now) = (configuration.node.shownName, { SystemTime().now })
        services.holder = holder?.service
        (services.hub, services.hosting) = (hub?.service, hosting)
        services.friends = friends
        services.keepsOwner = directory.hasOwner
        services.cards = .onDisk
        services.openDisk = { [configuration, node] in
            try await DiskNode(folder: $0.text).openForExport(by: node, besides: configuration, note: $1)
        }
        services.openCatalog = { [directory] in try await directory.scratchCatalog() }
        services.extensions = extensions.list
        addLinks(to: &services)
        return services
    }

    private func addLinks(to services: inout NodeServices) {
        if let links = links?.links { services.surveyLinks = { await links.survey() } }
        services.guests = { [peers] in peers.value.guests }
        services.admitGuest = { [peers, links] node, end in
            try peers.change { book in
                book.guests = book.guests.filter { $0.value > SystemTime().now }
                book.guests[node] = end
            }
            links?.links.closeStrangers()
        }
    }

    var broker: (@Sendable () -> BrokerFacts)? { holder?.broker ?? owner?.broker }

    /// Why there is none.
    private var noOwner: Failure {
        guard !directory.isRecovering else {
            return Failure(
                .notFound, "the recovery in \(directory.path) did not finish",
                hint: "run `quloud recover` again with your recovery phrase")
        }
        return Failure(
            .notFound, "this node has no owner role",
            hint: configuration.owner.enabled
                ? "\(directory.ownerKey) is missing: move any catalog.sqlite* out of the data directory, then run "
                    + "`quloud recover` with your recovery phrase"
                : "set [owner] enabled = true, then run `quloud recover` with your recovery phrase")
    }
}

extension NodeAssembly.Purpose {
    fileprivate var isRecovery: Bool { if case .recovery = self { true } else { false } }
    fileprivate var isOfCommand: Bool { if case .command = self { true } else { false } }
}

extension FriendBook {
    /// As far as the data directory tells.
    convenience init(_ directory: DataDirectory, node: NodeID, name: String) {
        self.init()
        if let roster = try? RosterFile(directory).read()?.roster {
            learn(roster)
        } else if let book = try? MemberFile(directory).read(), !book.list.members.isEmpty {
            learn(
                Roster(
                    number: book.list.number, issued: SystemTime().now, host: node,
                    hostName: book.hostName ?? name,
                    addresses: [], members: book.list.members))
        }
    }
}
