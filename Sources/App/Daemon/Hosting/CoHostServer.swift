import QuloudCore
import QuloudCrypto
import QuloudNATS
import QuloudServices
import QuloudSystem

/// The nats-server of a co-host. Calls must not overlap.
actor CoHostServer {
    private let configuration: Configuration
    private let directory: DataDirectory
    private let node: NodeID
    private let limits: LinkLimits
    private let logger: Logger
    private var broker: EmbeddedBroker?
    /// What the server has read.
    private var credentials: String?
    private var members: [Member] = []

    init(_ configuration: Configuration, directory: DataDirectory, node: NodeID, limits: LinkLimits, logger: Logger) {
        (self.configuration, self.directory, self.node) = (configuration, directory, node)
        (self.limits, self.logger) = (limits, logger)
    }

    var isRunning: Bool { broker != nil }

    func version() async throws -> String {
        let path = configuration.broker.server
        return try await ServerBinary.find(configured: path.isEmpty ? nil : path).version.description
    }

    /// Starts, reloads or stops the server, as the record says. Returns whether it has just started.
    func follow(_ record: OfferRecord?, admitting roster: Roster?) async throws -> Bool {
        guard let record, let roster, let plan = record.verifiedPlan, let address = plan.address(of: node),
            let bytes = record.credentials.flatMap({ Hex.decode($0) })
        else {
            if isRunning { logger.tell(.clusterChanged, "this node is no longer a co-host of the broker") }
            await stop()
            return false
        }
        await broker?.tend()
        if await broker?.runs(in: plan.name) == false { await stop() }
        guard !isRunning || record.credentials != credentials || roster.members != members else { return false }
        let own = try HostCredentials.parse(bytes)
        var config = BrokerConfig(directory: directory.coHost)
        config.size(by: configuration.broker)
        (config.listenHost, config.port) = (record.listenHost, address.port)
        config.tls = try own.broker.install(as: "certificate", in: config.directory)
        config.cluster = try plan.part(of: node, in: config.directory) { own }
        config.members = NATSProvider.logins(roster.members, host: roster.host.value)
        let wasRunning = isRunning
        if let broker {
            try await broker.admit(config.members ?? [], isDoorOpen: false)
        } else {
            let front = RelayMeter(limits, configuration.limits, broker: config)?.front(log: logger.noting)
            let new = EmbeddedBroker(config, log: logger.noting, behind: front)
            try await new.start()
            broker = new
            logger.tell(.clusterChanged, "serving as a co-host of the broker at \(address.broker)")
        }
        (credentials, members) = (record.credentials, roster.members)
        return !wasRunning
    }

    func stop() async {
        await broker?.stop()
        broker = nil
    }
}
