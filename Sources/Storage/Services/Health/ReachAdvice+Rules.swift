import QuloudCore

extension ReachAdvice {
    /// Something that keeps other machines from connecting, and what to do about it.
    package struct Barrier: Sendable, Equatable {
        package let problem: String
        package let remedy: String
    }

    private static let containerHost = "the machine that runs the container"
    private static let ipv6OrVPN = "use IPv6 or a VPN on both machines"

    /// What `quloud invite` says about the address that it prints; nil if nothing is known to be in the way.
    package func warning(forBrokerAt host: String, port: UInt16) -> String? {
        var barrier = addressBarrier(forBrokerAt: host, port: port)
        let ip = IPAddress(literal: host)
        // Neither address translation nor a port mapping affects IPv6.
        if barrier == nil, !Self.isLoopback(host), ip?.isIPv6 != true {
            barrier = secondNAT ?? mapping(of: .broker).flatMap { failure(of: $0) }
        }
        return barrier.map { "\($0.problem); \($0.remedy)" }
    }

    /// What is wrong with this address for a machine on the internet. Loopback is always a deliberate choice.
    package func addressBarrier(forBrokerAt host: String, port: UInt16) -> Barrier? {
        guard !Self.isLoopback(host) else { return nil }
        let ip = IPAddress(literal: host)
        let isLocalName = ip == nil && (host.lowercased().hasSuffix(".local") || !host.contains("."))
        if ip?.scope == .shared {
            return Barrier(
                problem: "the broker's address \(host) belongs to a VPN or to carrier-grade NAT, so machines on the "
                    + "internet cannot connect to it",
                remedy: "add the other machine to the same VPN, or set broker.public_host to a public address")
        }
        if isInContainer == true, ownAddresses.contains(host), !hasPublicHost, ip?.scope != .global {
            return Barrier(
                problem: "the broker's address \(host) is the container's own, so other machines can connect only if "
                    + "it uses the host's network",
                remedy: "set broker.public_host to the address of \(Self.containerHost); for machines on the internet, "
                    + publishing(broker?.listenPort ?? port))
        }
        if isLocalName || ip != nil && ip?.scope != .global {
            return Barrier(
                problem: "the broker's address \(host) is private, so only machines on the same network can connect",
                remedy: "for other machines, " + publishing(broker?.listenPort ?? port))
        }
        guard ip?.isIPv6 != true, let mapped = mapping(of: .broker)?.externalPort else { return nil }
        if mapped != port {
            return Barrier(
                problem: "the router forwards its port \(mapped) to the broker, but invitations name port \(port)",
                remedy:
                    "forward port \(port) too, or run `quloud config set broker.public_host \(Wording.argument("\(host):\(mapped)"))`"
            )
        }
        guard ip != nil, let routerAddress, Self.scope(routerAddress) == .global, routerAddress != host else {
            return nil
        }
        return Barrier(
            problem: "invitations name \(host), but the router's address is \(routerAddress)",
            remedy: "run `quloud config unset broker.public_host`, or set it to a dynamic DNS name")
    }

    /// A further NAT between the router and the internet. It shows only in what the router reports over UPnP.
    package var secondNAT: Barrier? {
        guard let routerAddress else { return nil }
        switch Self.scope(routerAddress) {
        case .shared?:
            return Barrier(
                problem: "the router's address \(routerAddress) belongs to carrier-grade NAT (CGNAT), so forwarded "
                    + "ports cannot be reached from the internet",
                remedy: "ask your provider for a public IPv4 address, or \(Self.ipv6OrVPN)")
        case .privateNetwork?:
            return Barrier(
                problem: "the router's address \(routerAddress) is private, so it is behind another router "
                    + "(double NAT)",
                remedy: "forward the same ports on the outer router to \(routerAddress), or put that router in bridge "
                    + "mode; if it belongs to your provider, \(Self.ipv6OrVPN)")
        default:
            guard let seenAddress, seenAddress != routerAddress else { return nil }
            return Barrier(
                problem: "the router's address is \(routerAddress), but the broker sees this node at \(seenAddress), "
                    + "so its traffic passes a VPN, a proxy or another NAT",
                remedy: "if members cannot connect, \(Self.ipv6OrVPN)")
        }
    }

    /// nil if the router forwards the port.
    package func failure(of mapping: Mapping) -> Barrier? {
        guard let problem = mapping.problem else { return nil }
        let port = mapping.service == .broker ? "broker" : "link"
        return Barrier(
            problem: "cannot map the \(port) port \(mapping.port): \(problem)",
            remedy: "allow UPnP in the router's settings, or \(opening(mapping.port, of: mapping.service))")
    }

    /// What to do so that machines on the internet can connect to a port.
    package func remedy(forClosed port: UInt16, of service: Service) -> String {
        if let secondNAT, routerAddress.flatMap(Self.scope) != .global { return secondNAT.remedy }
        return opening(port, of: service)
    }

    /// What to check if a forwarded port stays closed; nil if the node knows the answer, or there is no router.
    package var carrierNATCheck: String? {
        guard routerAddress == nil, isBehindRouter else { return nil }
        let other = seenAddress.map { "an internet address other than \($0)" } ?? "an address from 100.64 to 100.127"
        return "if the router's status page shows \(other), it is behind another NAT, such as the provider's (CGNAT): "
            + Self.ipv6OrVPN
    }

    /// Whether the node has an address to tell peers on the internet.
    package var knowsPublicAddress: Bool {
        let known = [routerAddress, seenAddress, mainAddress].compactMap { $0 }
        return hasPublicHost || mainAddress == nil || known.contains { Self.scope($0) == .global }
    }

    private var isBehindRouter: Bool { mainAddress.map { Self.scope($0) != .global } ?? false }

    private func opening(_ port: UInt16, of service: Service) -> String {
        guard let mainAddress else { return "allow incoming IPv6 connections to TCP port \(port) on the router" }
        guard isBehindRouter else { return "allow TCP port \(port) in this machine's firewall" }
        if let external = mapping(of: service)?.externalPort {
            return "allow TCP port \(port) in this machine's firewall (the router already forwards port \(external))"
        }
        // A container's gateway is not the router, so it cannot ask that either.
        guard isInContainer != true else {
            let target = ownAddresses.contains(mainAddress) ? Self.containerHost : mainAddress
            return "forward TCP port \(port) on the router to \(target)"
        }
        let byHand = "forward TCP port \(port) on the router to \(mainAddress)"
        return mappings == nil ? byHand + " (`quloud config set links.map_ports true` asks the router to)" : byHand
    }

    /// How to give the broker an address that works from the internet.
    private func publishing(_ port: UInt16) -> String {
        let known = [mainAddress, routerAddress, seenAddress].compactMap { $0 }.first { Self.scope($0) == .global }
        if let known, let external = mapping(of: .broker)?.externalPort {
            return "run `quloud config set broker.public_host \(Wording.argument("\(known):\(external)"))`"
        }
        return remedy(forClosed: port, of: .broker) + "; then set broker.public_host to "
            + (known.map { "\($0) or a name for it" } ?? "the public name or address")
    }

    private static func scope(_ address: String) -> IPAddress.Scope? { IPAddress(literal: address)?.scope }

    private static func isLoopback(_ host: String) -> Bool { host == "localhost" || scope(host) == .loopback }
}
