import QuloudCore
import QuloudFiles
import QuloudLinks
import QuloudServices
import QuloudSystem

/// What the roles reach other nodes through: the broker, the direct links, and the limits of the line.
struct NodeNetwork: Sendable {
    /// nil where a command needs no broker, or the node has none.
    let provider: NATSProvider?
    let links: LinkRole?
    let limits: LinkLimits
    /// Why a daemon started without its broker, which its roles then connect to later.
    var absence: FabricError?
    let isDaemon: Bool

    struct OwnerSide: Sendable {
        let connection: ConnectedFabric<any OwnerFabric>
        let linked: LinkedOwnerFabric?
        /// This process will never have a broker, so it must not wait for one.
        let isCutOff: Bool
        var fabric: any OwnerFabric { linked ?? connection.side }
    }

    /// How long a command tries only the broker. Dialling without it fails for peers that have to dial back.
    private static let brokerHeadStart: Duration = .seconds(2)

    static func open(
        _ configuration: Configuration, for purpose: NodeAssembly.Purpose, directory: DataDirectory, keys: NodeKeys,
        peers: PeerBook, logger: Logger
    ) async throws -> NodeNetwork {
        let limits = LinkLimits(configuration.limits)
        var (isDaemon, isRescue) = (false, false)
        switch purpose {
        case .command(needsFabric: false):
            return NodeNetwork(provider: nil, links: nil, limits: limits, isDaemon: false)
        case .command: break
        case .daemon: isDaemon = true
        case .recovery(let isOverLinks): isRescue = isOverLinks
        }
        let isRescued =
            configuration.links.enabled && (isRescue || !peers.value.rescuers.isEmpty)
            && LinkRole.lacksNetwork(configuration, directory)
        // Only a holder would use the broker of a rescued node, which no other machine can reach.
        let provider =
            isRescued && !isDaemon
            ? nil
            : try await NATSProvider.open(
                configuration, directory: directory, as: keys.identity, limits: limits, log: logger.noting)
        do {
            let links = try await LinkRole.open(
                configuration, directory: directory, keys: keys, book: peers, provider: provider, isDaemon: isDaemon,
                isRescued: isRescued, logger: logger)
            // Without links, all that the roles send passes the broker's meter, and must not count twice.
            let own = links == nil && provider?.relayLimits != nil ? LinkLimits.none(SystemTime()) : limits
            return NodeNetwork(provider: provider, links: links, limits: own, isDaemon: isDaemon)
        } catch {
            await provider?.close()
            throw error
        }
    }

    /// Waits for as long as the purpose allows.
    mutating func awaitBroker(for purpose: NodeAssembly.Purpose, isCoHost: Bool) async throws {
        guard let provider else { return }
        switch (purpose, isCoHost || provider.isClustered) {
        case (.daemon(let wait), true): absence = try await wait.runAsHost(provider)
        case (.daemon(let wait), false): absence = try await wait.run(provider, mayGoOn: links?.knowsPeers == true)
        // Co-hosts may need a recovering host's answer before the cluster can form.
        case (.recovery, true): absence = try await provider.awaitCluster(for: .seconds(20))
        // `owner` finds out again, and then tries the links.
        case (.command, true): _ = try await provider.awaitCluster(for: .seconds(20))
        case (_, false): break
        }
    }

    /// nil without a network.
    func owner() async throws(FabricError) -> OwnerSide? {
        func side(_ connection: ConnectedFabric<any OwnerFabric>, isCutOff: Bool = false) -> OwnerSide {
            let linked = links.map { LinkedOwnerFabric(connection.side, links: $0.links) }
            return OwnerSide(connection: connection, linked: linked, isCutOff: isCutOff)
        }
        func cutOff(_ reason: FabricError) -> OwnerSide {
            let late = LateConnection<any OwnerFabric>(after: reason, connect: nil)
            return side(late.standingIn(with: LateOwnerFabric(late: late)), isCutOff: true)
        }
        if links?.isRescued == true { return cutOff(RescuedNode.noBroker) }
        guard let provider else { return nil }
        if let absence {
            let late = LateConnection<any OwnerFabric>(after: absence) { () async throws(FabricError) in
                try await provider.owner()
            }
            return side(late.standingIn(with: LateOwnerFabric(late: late)))
        }
        let dialling = dialAfterHeadStart()
        defer { dialling?.cancel() }
        do throws(FabricError) {
            return side(try await provider.owner())
        } catch {
            guard !isDaemon, error.isOfBroker, await links?.links.reachesAnyHolder() == true else { throw error }
            return cutOff(error)
        }
    }

    /// Dials the remembered holders while a silent broker is still being tried, so that the two waits overlap.
    private func dialAfterHeadStart() -> Task<Void, Never>? {
        guard !isDaemon, let peers = links?.links else { return nil }
        return Task<Void, Never> {
            do { try await Task.sleep(for: Self.brokerHeadStart) } catch { return }
            _ = await peers.reachesAnyHolder()
        }
    }

    struct HolderSide: Sendable {
        let connection: ConnectedFabric<any HolderFabric>
        let fabric: any HolderFabric
        /// What is left for the holder itself to apply.
        let limits: LinkLimits
    }

    func holder(at provider: NATSProvider, time: any TimeSource) async throws(FabricError) -> HolderSide {
        let connection: ConnectedFabric<any HolderFabric>
        if let absence {
            let late = LateConnection<any HolderFabric>(after: absence) { () async throws(FabricError) in
                try await provider.holder()
            }
            connection = late.standingIn(with: LateHolderFabric(late: late))
        } else {
            connection = try await provider.holder()
        }
        guard let links else { return HolderSide(connection: connection, fabric: connection.side, limits: limits) }
        return HolderSide(
            connection: connection, fabric: LinkedHolderFabric(connection.side, links: links.links, limits: limits),
            limits: LinkLimits(up: limits.up, down: LinkLimits.none(time).down))
    }
}

extension LinkLimits {
    fileprivate init(_ limits: Configuration.Limits) {
        let time = SystemTime()
        self.init(
            up: RateLimit(time, by: (try? RateRule(limits.up)) ?? RateRule()),
            down: RateLimit(time, by: (try? RateRule(limits.down)) ?? RateRule()))
    }
}
