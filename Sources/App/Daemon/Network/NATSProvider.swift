import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudLinks
import QuloudMembership
import QuloudNATS
import QuloudReachability
import QuloudRuntime

/// A role's side of the fabric, connected.
struct ConnectedFabric<Side: Sendable>: Sendable {
    let side: Side
    let control: BrokerControl
    let close: @Sendable () async -> Void
}

/// What any role's connection offers the rest of the node.
struct BrokerControl: Sendable {
    let connection: NATSConnection
    let exchangeAddresses: AddressExchange

    var facts: BrokerFacts {
        let state = connection.state
        return BrokerFacts(
            isAway: state.link != .connected, isRefusing: state.refusedSince != nil,
            holes: state.server.flatMap { BrokerDoctor.knownHoles(of: $0.version) }, cluster: state.server?.cluster)
    }
}

struct BrokerFacts: Sendable {
    let isAway: Bool
    /// It is there, and does not let this node in any more.
    let isRefusing: Bool
    /// That its version has known holes, in words.
    let holes: String?
    /// The name of its cluster, if it is one.
    var cluster: String?
}

/// Reaches a fabric over NATS: the broker that the configuration names, or one that this node runs.
struct NATSProvider: Sendable {
    var settings: NATSSettings
    let identity: Ed25519.KeyPair
    private let fabric: FabricSettings
    let broker: EmbeddedBroker?
    /// Where the broker is for others, too.
    let hub: BrokerIdentity?
    let directory: DataDirectory
    private let log: FabricLog
    /// What came of the last visits to the door after a refused login.
    let door = RefusalMemory<Readmission>(SystemTime())

    /// Starts the embedded broker if the configuration says so, or takes the address it names.
    /// - Parameter identity: the node's, which signs what it sends.
    static func open(
        _ configuration: Configuration, directory: DataDirectory, as identity: Ed25519.KeyPair,
        front: BrokerFront? = nil, log: @escaping FabricLog
    ) async throws -> NATSProvider {
        let node = NodeID(identity.publicKey)
        var fabric = configuration.isStranger ? BrokerConfig.Strangers.streams : FabricSettings()
        let replicas = configuration.fabric.streamReplicas
        fabric.replicas = replicas > 0 ? replicas : nil
        switch configuration.fabric.broker {
        case .urls(let urls):
            var settings = try settings(urls, configuration.fabric)
            settings.routes = routes(configuration, directory: directory)
            settings.refusals = RefusedLogins(SystemTime())
            settings.inbox = FabricPermissions.inbox(of: node)
            return NATSProvider(
                settings: settings, identity: identity, fabric: fabric, broker: nil, hub: nil,
                directory: directory, log: log)
        case .embedded:
            fabric.dataStorage = configuration.broker.dataIn == .memory ? .memory : .file
            let room =
                configuration.broker.dataIn == .memory ? configuration.broker.memoryMax : configuration.broker.storeMax
            fabric.dataBytesMax = shareOfChunks(room)
            fabric.ticketBytesMax = min(fabric.ticketBytesMax, Int64(configuration.broker.storeMax / 16))
            fabric.receiptBytesMax = min(fabric.receiptBytesMax, Int64(configuration.broker.storeMax / 16))
            var config = try brokerConfig(configuration, directory: directory)
            let hub = configuration.broker.isShared ? try BrokerIdentity(directory) : nil
            if let hub {
                try hub.writeCertificates()
                let record = try directory.state.hostRecord(at: SystemTime().now)
                let list = record.list
                config.members = logins(list.members, host: identity.publicKey)
                // A member that finds the door shut takes itself for removed, and a guest its invitation for used.
                config.isDoorOpen = list.isGathering(at: SystemTime().now) || !record.invitations.isEmpty
                // The hosting component reports a damaged list.
                let coHosts = (try? directory.state.cluster.read()) ?? CoHostList()
                let plan = coHosts.plan(rosterNumber: list.number, at: SystemTime().now)
                config.cluster = try hub.part(of: node, in: plan)
                if configuration.hostsStrangers, config.cluster == nil {
                    let strangers = (try? directory.state.strangers.read()) ?? StrangerList()
                    config.strangers = hub.accounts(for: strangers, members: Set(list.members.map(\.node) + [node]))
                }
            }
            let broker = EmbeddedBroker(
                config, log: log, behind: front?.front(for: config, configuration.limits, log: log))
            try await broker.start()
            var settings = await broker.settings
            settings.inbox = FabricPermissions.inbox(of: node)
            let provider = NATSProvider(
                settings: settings, identity: identity, fabric: fabric, broker: broker, hub: hub, directory: directory,
                log: log)
            do {
                // Other nodes may use the broker before this one does, or this one not at all.
                if config.cluster == nil { try await provider.prepareOwn(broker) }
            } catch {
                await provider.close()
                throw error
            }
            return provider
        }
    }

    /// The addresses in the node's newest roster; nil unless it joined by invitation.
    static func routes(_ configuration: Configuration, directory: DataDirectory) -> BrokerRoutes? {
        let file = directory.state.roster
        guard configuration.fabric.tlsName == FabricKeys.brokerName, file.exists else { return nil }
        return BrokerRoutes {
            ((try? file.read())?.roster?.addresses ?? []).map { "tls://\($0)" }
        } preferred: {
            (try? directory.state.currentOffer())?.ownURL
        } search: {
            searchLAN(configuration, directory: directory)
        }
    }

    /// The URLs at which the broker host may be now. Blocks for a moment.
    static func searchLAN(_ configuration: Configuration, directory: DataDirectory) -> [String] {
        guard configuration.links.enabled, configuration.links.findsOnLAN, !configuration.isBrokerOnLoopback,
            let roster = (try? directory.state.roster.read())?.roster
        else { return [] }
        return Reachability.callHost(of: roster).map { "tls://\($0)" }
    }

    /// All URLs at which the broker may be, the configured ones first.
    var brokerURLs: [String] { settings.routes?.urls(after: settings.urls) ?? settings.urls }

    var brokerAddresses: [LinkAddress] {
        brokerURLs.compactMap { HostAndPort(brokerURL: $0) }.map { .name($0.host, port: $0.port) }
    }

    /// The same broker, in the strangers' account.
    func asAlias(_ identity: Ed25519.KeyPair, settings: NATSSettings) -> NATSProvider {
        NATSProvider(
            settings: settings, identity: identity, fabric: BrokerConfig.Strangers.streams, broker: nil, hub: nil,
            directory: directory, log: log)
    }

    func close() async { await broker?.stop() }

    /// This node runs the broker: it answers already.
    var isOwn: Bool { broker != nil }

    /// This node's own broker is one server of a cluster, and works only together with others.
    var isClustered: Bool { broker?.clusterName.value != nil }

    /// Gives a server that has just started time to find its cluster. Returns why it has not, or nil.
    func awaitCluster(for patience: Duration) async throws -> FabricError? {
        let last = Latest(FabricError(.unable, "too few hosts of the broker cluster are online"))
        let isReady = try await SystemTime().limit(patience) {
            while true {
                do throws(FabricError) {
                    try await prepare()
                    return true
                } catch { if !Task.isCancelled { last.set(error) } }
                try await Task.sleep(for: .milliseconds(250))
            }
        }
        return isReady == true ? nil : last.value
    }

    /// Makes what the fabric needs at the broker. Throws while it cannot be used.
    func prepare() async throws(FabricError) { try await FabricLink.prepare(settings, fabric, log: log) }

    /// A server may start with a damaged store, and then serve none of its streams.
    private func prepareOwn(_ broker: EmbeddedBroker) async throws {
        do throws(FabricError) {
            try await prepare()
        } catch {
            guard error.isOfBroker else { throw error }
            log(
                Note(.brokerEmptied, "the broker cannot serve its streams; restarting it with an empty store: \(error)")
            )
            try await broker.startWithEmptyStore()
            try await prepare()
        }
    }

    func owner() async throws(FabricError) -> ConnectedFabric<any Relay> {
        let side = try await JetStreamRelay.connect(to: settings, as: identity, settings: fabric, log: log)
        let exchange: AddressExchange = { (node, patience, request, accept) async throws(FabricError) in
            try await side.exchangeAddresses(with: node, patience: patience, request: request, accept: accept)
        }
        return ConnectedFabric(
            side: side, control: BrokerControl(connection: side.connection, exchangeAddresses: exchange)
        ) {
            await side.shutDown()
        }
    }

    func holder() async throws(FabricError) -> ConnectedFabric<any HolderFabric> {
        let side = try await JetStreamHolderFabric.connect(to: settings, as: identity, settings: fabric, log: log)
        let exchange: AddressExchange = { (node, patience, request, accept) async throws(FabricError) in
            try await side.exchangeAddresses(with: node, patience: patience, request: request, accept: accept)
        }
        return ConnectedFabric(
            side: side, control: BrokerControl(connection: side.connection, exchangeAddresses: exchange)
        ) {
            await side.shutDown()
        }
    }

    /// With one that may do nothing: a server that knows no key does not tell members who come back that they are refused.
    static func logins(_ members: [Member], host: Bytes32) -> [BrokerConfig.Member] {
        [.init(key: NKeySeed.publicText(host), permissions: FabricPermissions())]
            + members.map(BrokerConfig.Member.init)
    }

    var port: UInt16 { get async { await broker?.listeningPort ?? 0 } }

    /// Keeps members from filling the store of the node's own broker for the others, until cancelled.
    func keepRoom() async {
        guard isOwn else { return }
        var keeper = StreamKeeper(streams: fabric, log: log)
        while !Task.isCancelled {
            do throws(NATSError) { try await FabricRoom.keep(at: settings, log: log) } catch {}
            try? await Task.sleep(for: .seconds(isClustered ? 10 : 2))
            // `ClusterKeeper` looks after the streams of a cluster.
            if !isClustered, !Task.isCancelled { await keeper.restore(at: settings) }
        }
    }

    func askHost(_ message: HostMessage) async throws(FabricError) -> HostMessage {
        try await BrokerDoor.ask(message, as: identity, at: settings)
    }

    /// How a second machine joins a broker of this node's that others can reach; none otherwise.
    func joinLines() async -> [String] {
        guard let broker else { return [] }
        return await broker.joinInstructions().split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    }

    static func settings(_ urls: [String], _ fabric: Configuration.Fabric) throws -> NATSSettings {
        let credentials: NATSSettings.Credentials =
            if !fabric.user.isEmpty {
                .userPassword(user: fabric.user, password: try secret(fabric.passwordFile))
            } else if !fabric.tokenFile.isEmpty {
                .token(try secret(fabric.tokenFile))
            } else if !fabric.credentialsFile.isEmpty {
                .credentialsFile(try checked(fabric.credentialsFile))
            } else if !fabric.nkeySeedFile.isEmpty {
                .nkeySeedFile(try checked(fabric.nkeySeedFile))
            } else {
                .none
            }
        let hasTLS = !(fabric.caFile + fabric.tlsCertificateFile).isEmpty || urls.contains { $0.hasPrefix("tls://") }
        // The library would only say that it cannot connect.
        for file in [fabric.caFile, fabric.tlsCertificateFile, fabric.tlsKeyFile] where !file.isEmpty {
            _ = try BoundedFile.read(file, sizeMax: 4 << 20)
        }
        let tls = NATSSettings.TLS(
            authorityFile: given(fabric.caFile), certificateFile: given(fabric.tlsCertificateFile),
            keyFile: given(fabric.tlsKeyFile),
            serverName: given(fabric.tlsName) ?? QuloudNATS.BrokerAddress.certificateName(of: urls))
        return NATSSettings(
            urls: urls, credentials: credentials, tls: hasTLS ? tls : nil, connectTimeout: fabric.connectTimeout)
    }

    /// Where this machine reaches the broker that a node of it runs.
    static func ownBroker(_ configuration: Configuration, directory: DataDirectory, port: UInt16) throws -> [String] {
        try brokerConfig(configuration, directory: directory).addresses(port: port)
    }

    static func brokerConfig(_ configuration: Configuration, directory: DataDirectory) throws -> BrokerConfig {
        let broker = configuration.broker
        var config = BrokerConfig(directory: directory.broker)
        config.size(by: broker)
        guard let listen = HostAndPort(broker.listen, allowingPortZero: true) else {
            throw Failure(
                .usage, "[broker] listen: \(broker.listen) is not host:port", hint: "use a value such as 127.0.0.1:4222"
            )
        }
        config.listenHost = listen.host
        config.port = listen.port == 0 ? nil : listen.port
        if !broker.user.isEmpty {
            config.login = BrokerConfig.Login(user: broker.user, password: try secret(broker.passwordFile))
        }
        if !broker.tlsCertificateFile.isEmpty {
            config.tls = BrokerConfig.TLS(
                certificateFile: broker.tlsCertificateFile, keyFile: broker.tlsKeyFile,
                authorityFile: given(configuration.fabric.caFile))
        }
        if broker.isShared { config.tls = BrokerIdentity.files(directory) }
        if let address = HostAndPort(broker.publicHost, defaultPort: 0) {
            (config.publicHost, config.publicPort) = (address.host, address.port == 0 ? nil : address.port)
        }
        return config
    }

    /// The rest is, on disk, for tickets and receipts, and in memory for the server to work in.
    fileprivate static func shareOfChunks(_ room: Int) -> Int64 { Int64(room / 4 * 3) }

    /// A password or token: the file's content without the line break.
    private static func secret(_ path: String) throws -> String {
        TextFile.secret(try BoundedFile.readSecret(path))
    }

    private static func checked(_ path: String) throws -> String {
        try BoundedFile.checkSecret(path)
        return path
    }

    private static func given(_ path: String) -> String? { path.isEmpty ? nil : path }
}

extension BrokerConfig {
    /// Takes the settings that apply to a co-host's server as well.
    mutating func size(by broker: Configuration.Broker) {
        serverPath = broker.server.isEmpty ? nil : broker.server
        (memoryStoreMax, fileStoreMax) = (NATSProvider.shareOfChunks(broker.memoryMax), Int64(broker.storeMax))
    }
}
