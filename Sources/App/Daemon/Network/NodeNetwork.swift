import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudLinks
import QuloudNATS
import QuloudReachability
import QuloudRuntime
import QuloudServices
import QuloudSystem
import QuloudTLS

/// What the roles reach other nodes through. The broker, links and connection components fill it.
final class NodeNetwork: Sendable {
    /// The fabrics that the roles use, over links where the node has them.
    struct Transport: Sendable {
        let links: PeerLinks?
        /// The node was recovered over links and has not joined a network since, so it has no broker.
        let isRescued: Bool
        let linkedOwner: LinkChannel?
        let holder: any HolderFabric
        let limits: LinkLimits
    }

    let provider = Latest<NATSProvider?>(nil)
    let transport = Latest<Transport?>(nil)
    let control = Latest<BrokerControl?>(nil)
    let owner: RoleConnection<any Relay>
    let holder: RoleConnection<any HolderFabric>
    /// Why the broker cannot be used, while no role is connected to it.
    let absence = Latest<FabricError?>(nil)
    /// A command has given up on the broker, and works over links.
    let isCutOff = Latest(false)
    let peers: PeerBook
    let strangers = OpenNetwork()
    let reachability: Reachability
    let linkPort = Latest<UInt16?>(nil)
    /// The IP address that `linkPort` is bound to, unless that is all of them.
    let linkHost = Latest<String?>(nil)
    /// Takes the links that come to the broker's port.
    let listener = Latest<TLSListener?>(nil)

    /// The node's limits, as they are configured now.
    let limits: LinkLimits
    let flow: EvenFlow
    let rateRules = Latest((up: RateRule(), down: RateRule()))
    /// The node's own broker applies the limits to all that it relays.
    let isMetered = Latest(false)
    let crowd = Latest(CrowdTally())
    /// Links tell peers whether this node is a holder.
    let serves = Latest(false)

    static let noBroker = FabricError(.unreachable, "not connected to the broker")

    init(_ environment: NodeEnvironment) {
        owner = RoleConnection(control: control)
        holder = RoleConnection(control: control)
        peers = PeerBook(in: environment.directory.state)
        reachability = Reachability(of: environment.keys.id, logger: environment.logger)
        rateRules.set(environment.configuration.value.limits.rules)
        let time = SystemTime()
        flow = EvenFlow(time) { [rateRules] in rateRules.value.up.rate(at: time.now) }
        limits = Self.limits(by: rateRules, flow) { true }
        // The limit does not cover what a holder writes to its own bucket.
        if environment.configuration.value.holder.store.isEmpty {
            Uplink.shared.limit(to: { [flow] in flow.rate }, slowest: EvenFlow.slowest)
        }
        strangers.limit(to: environment.configuration.value.strangers)
    }

    var links: PeerLinks? { transport.value?.links }

    /// Without links, all that the roles send passes the broker's meter, and must not count twice.
    var limitsWithoutLinks: LinkLimits { Self.limits(by: rateRules, flow) { [isMetered] in !isMetered.value } }

    /// There were links before, so the node is of use without its broker.
    var knowsPeers: Bool { links != nil && peers.value.peers.values.contains { $0.linkedOn > 0 } }

    var isLinked: Bool { links?.paths.values.contains { if case .direct = $0 { true } else { false } } ?? false }

    /// nil if the node does not use a broker.
    var facts: BrokerFacts? {
        if let control = control.value ?? strangers.control.value { return control.facts }
        return absence.value.map { BrokerFacts(isAway: true, isRefusing: $0.kind == .denied, holes: nil) }
    }

    /// A listener that waits for its address accepts nothing.
    private var lacksLinkAddress: Bool {
        linkHost.value.map { ListeningPort.state(of: 0, on: $0) == .foreign } ?? false
    }

    var linksStatus: LinksStatus? {
        guard let paths = links?.paths, let advice = reachability.advice else { return nil }
        var status = LinksStatus(
            port: lacksLinkAddress ? nil : linkPort.value, addresses: reachability.own.addresses, paths: paths,
            advice: advice)
        status.dropSourcePorts(of: paths)
        status.mark(punched: links?.punchedPeers ?? [])
        return status
    }

    /// The node may have joined again, so the broker is worth asking at once.
    func forgetRefusals() {
        provider.value?.settings.refusals?.forget()
        provider.value?.door.note(nil)
        strangers.refusal.note(nil)
    }

    func noteServing(_ isHolder: Bool) {
        guard serves.value != isHolder else { return }
        serves.set(isHolder)
        links?.reopen()
    }

    /// Ends the roles' connections. Their calls fail with `reason` until there are new ones.
    func disconnect(because reason: FabricError) async {
        control.set(nil)
        absence.set(reason == .notConnected ? nil : reason)
        await holder.close(because: reason)
        await owner.close(because: transport.value?.isRescued == true ? RescuedNode.noBroker : reason)
    }

    private static func limits(
        by rules: Latest<(up: RateRule, down: RateRule)>, _ flow: EvenFlow,
        while applies: @escaping @Sendable () -> Bool
    ) -> LinkLimits {
        let time = SystemTime()
        var limits = LinkLimits(
            up: RateLimit(time) { applies() ? rules.value.up.rate(at: time.now) : nil },
            down: RateLimit(time) { applies() ? rules.value.down.rate(at: time.now) : nil })
        limits.traffic = { LineTraffic(sent: Uplink.shared.sentBytes, received: Downlink.receivedBytes) }
        limits.flow = flow
        return limits
    }
}

extension LinksStatus {
    /// The port from which a peer dialled is arbitrary, and would be mistaken for the one that it listens on.
    mutating func dropSourcePorts(of paths: [NodeID: PeerPath]) {
        for (node, path) in paths {
            guard case .direct(let endpoint, _, let isIncoming) = path, isIncoming,
                let index = peers.firstIndex(where: { $0.node == node.description })
            else { continue }
            peers[index].address = endpoint.ip.description
        }
    }
}
