import QuloudConfiguration
import QuloudCore
import QuloudNetwork
import QuloudServices

/// What a node is configured with and has observed, and the addresses that follow from it.
package struct ReachabilityFacts: Sendable {
    /// A port to have forwarded.
    struct Wish: Sendable, Equatable {
        let service: ReachAdvice.Service
        let port: UInt16
        /// The port that `public_host` names, or else the same one.
        let externalPort: UInt16
    }

    private let links: Configuration.Links
    private let isOnLoopback: Bool
    /// nil where the node does not listen.
    private let link: Listener?
    /// nil unless the node is the broker host.
    private let broker: Listener?

    package var interfaces = Interfaces()
    package var isInContainer = Container.isHere
    /// The address from which the broker sees this node connect.
    var seen: IPAddress?
    var routerAddress: IPAddress?
    var mappings: [ReachAdvice.Mapping] = []
    var discovery = ReachAdvice.LANDiscovery.off
    var discoveryProblem: String?

    /// Per family, so that a machine with many interfaces leaves room for its public addresses.
    private static let interfacesMax = 4

    package init(_ configuration: Configuration, linkPort: UInt16?, brokerPort: UInt16?) {
        let (links, broker) = (configuration.links, configuration.broker)
        self.links = links
        isOnLoopback = configuration.isBrokerOnLoopback
        link = linkPort.map { Listener(links.listen, port: $0, publicHost: links.publicHost) }
        self.broker = brokerPort.map { Listener(broker.listen, port: $0, publicHost: broker.publicHost) }
        if findsOnLAN { discovery = .starting }
    }

    var mapsPorts: Bool { links.mapsPorts && !isOnLoopback }
    var brokerPort: UInt16? { broker?.port }
    var findsOnLAN: Bool { links.enabled && links.findsOnLAN && !isOnLoopback }

    /// The port to announce on the LAN; nil if the node does not listen there.
    var announcedPort: UInt16? {
        guard let link else { return nil }
        let isOnLAN = interfaces.addresses.contains { $0.subnet != nil && link.accepts($0.ip) }
        return link.isAny || isOnLAN ? link.port : nil
    }

    /// None if the machine has a public address, or listens only where the router cannot reach it.
    var wishes: [Wish] {
        guard mapsPorts, mainAddress?.scope != .global else { return [] }
        let listeners: [(ReachAdvice.Service, Listener?)] = [(.broker, broker), (.links, link)]
        return listeners.compactMap { service, listener -> Wish? in
            guard let listener, isBehindRouter(listener) else { return nil }
            return Wish(service: service, port: listener.port, externalPort: listener.publicPort ?? listener.port)
        }
    }

    var own: OwnNetwork {
        let subnets = isOnLoopback ? [] : interfaces.addresses.compactMap(\.subnet)
        let router = interfaces.gateway?.router
        guard let link else { return OwnNetwork(subnets: subnets, router: router) }
        guard !isOnLoopback else { return OwnNetwork(addresses: [Self.address(link.host ?? "127.0.0.1", link.port)]) }
        let outerPort = mappedPort(.links) ?? link.port
        var addresses: [LinkAddress] = []
        if let name = link.publicHost { addresses.append(Self.address(name, link.publicPort ?? outerPort)) }
        if let name = broker?.publicHost, isBehindRouter(link) { addresses.append(Self.address(name, outerPort)) }
        if let host = link.host {
            addresses.append(Self.address(host, link.port))
        } else {
            let all = interfaces.addresses.map(\.ip)
            let ipv4 = all.filter { !$0.isIPv6 }.prefix(Self.interfacesMax)
            let ipv6 = all.filter { $0.isIPv6 }.prefix(Self.interfacesMax)
            for ip in Array(ipv4) + Array(ipv6) { addresses.append(.endpoint(Endpoint(ip, port: link.port))) }
        }
        if isBehindRouter(link) {
            // Even without a mapping, because the port may be forwarded by hand.
            for ip in [routerAddress, seen].compactMap(Self.publicIPv4) {
                addresses.append(.endpoint(Endpoint(ip, port: outerPort)))
            }
        }
        var known: Set<LinkAddress> = []
        return OwnNetwork(addresses: addresses.filter { known.insert($0).inserted }, subnets: subnets, router: router)
    }

    /// nats-server listens on both families whichever wildcard it is given.
    var brokerEndpoints: [Endpoint] {
        guard let broker, !isOnLoopback else { return [] }
        var endpoints: [Endpoint] = []
        if let ip = Self.publicIPv4(routerAddress), let port = mappedPort(.broker) {
            endpoints.append(Endpoint(ip, port: port))
        }
        let listening = interfaces.addresses.filter { broker.accepts($0.ip) }
        // A private address on a tunnel leads nowhere for members outside that VPN, unless it was chosen.
        let ipv4 = listening.filter { !$0.ip.isIPv6 && ($0.subnet != nil || $0.ip.scope == .global || !broker.isAny) }
        let ipv6 = listening.filter { $0.ip.isIPv6 && ($0.ip.scope == .global || !broker.isAny) }
        for address in Array(ipv4.prefix(2)) + Array(ipv6.prefix(2)) {
            endpoints.append(Endpoint(address.ip, port: broker.port))
        }
        return endpoints
    }

    package var advice: ReachAdvice {
        var advice = ReachAdvice()
        advice.ownAddresses = isOnLoopback ? [] : interfaces.addresses.map(\.ip.description)
        advice.mainAddress = isOnLoopback ? nil : (containerHost ?? mainAddress)?.description
        advice.isInContainer = isInContainer ? true : nil
        advice.routerAddress = routerAddress?.description
        advice.seenAddress = Self.publicIPv4(seen)?.description
        advice.hasPublicHost = link?.publicHost != nil || broker?.publicHost != nil
        if let link {
            let chosen = HostAndPort(links.listen, allowingPortZero: true)?.port ?? HostAndPort.linkPort
            advice.isPortTemporary = link.port != chosen
        }
        advice.mappings = mapsPorts ? mappings : nil
        advice.discovery = discovery
        advice.discoveryProblem = discoveryProblem
        advice.broker = invited
        return advice
    }

    /// The address that invitations give.
    private var invited: ReachAdvice.Broker? {
        guard let broker else { return nil }
        if let name = broker.publicHost {
            return ReachAdvice.Broker(host: name, port: broker.publicPort ?? broker.port, listenPort: broker.port)
        }
        return brokerEndpoints.first.map {
            ReachAdvice.Broker(host: $0.ip.description, port: $0.port, listenPort: broker.port)
        }
    }

    /// The LAN address of the machine that runs the container, which only the configuration can tell.
    private var containerHost: IPAddress? {
        guard isInContainer else { return nil }
        let named = [link?.publicHost ?? links.publicHost, broker?.publicHost ?? ""].compactMap {
            IPAddress(literal: $0)
        }
        return named.first { !$0.isIPv6 && $0.scope == .privateNetwork }
    }

    private var mainAddress: IPAddress? {
        if let gateway = interfaces.gateway { return gateway.own }
        let ipv4 = interfaces.addresses.map(\.ip).filter { !$0.isIPv6 }
        return ipv4.first { $0.scope == .global } ?? ipv4.first
    }

    /// Whether a port that the router forwards to this machine leads to the listener.
    private func isBehindRouter(_ listener: Listener) -> Bool {
        guard let gateway = interfaces.gateway else { return listener.isAny }
        return listener.accepts(gateway.own)
    }

    private func mappedPort(_ service: ReachAdvice.Service) -> UInt16? {
        mappings.first { $0.service == service }?.externalPort
    }

    private static func publicIPv4(_ ip: IPAddress?) -> IPAddress? {
        guard let ip, !ip.isIPv6, ip.scope == .global else { return nil }
        return ip
    }

    private static func address(_ host: String, _ port: UInt16) -> LinkAddress {
        guard let ip = IPAddress(literal: host) else { return .name(host, port: port) }
        return .endpoint(Endpoint(ip, port: port))
    }
}

/// A listening socket, and the name that the configuration gives it.
private struct Listener: Sendable {
    /// nil for all addresses.
    let host: String?
    let port: UInt16
    let publicHost: String?
    let publicPort: UInt16?

    init(_ listen: String, port: UInt16, publicHost: String) {
        // A zone means nothing on another machine, and peers reject an address list that has one.
        func withoutZone(_ address: HostAndPort) -> String { String(address.host.prefix { $0 != "%" }) }
        let host = HostAndPort(listen, allowingPortZero: true).map(withoutZone)
        let named = HostAndPort(publicHost, defaultPort: 0)
        self.host = host == "0.0.0.0" || host == "::" ? nil : host
        self.port = port
        self.publicHost = named.map(withoutZone)
        publicPort = named?.port == 0 ? nil : named?.port
    }

    var isAny: Bool { host == nil }

    func accepts(_ ip: IPAddress) -> Bool {
        guard let host else { return true }
        return IPAddress(literal: host) == ip
    }
}
