import QuloudCore

/// Which of a peer's addresses are dialled, and in which order. They are foreign input: the peer chooses them.
package enum DialPlan {
    package static let endpointsMax = 6
    package static let namesMax = 2
    package static let endpointsPerNameMax = 2
    /// The head start of each address over the next.
    static let stagger: Duration = .milliseconds(200)

    /// - Parameter allowsLoopback: only where the broker is on loopback, too.
    package static func order(
        _ endpoints: [Endpoint], worked: Endpoint?, own: OwnNetwork, allowsLoopback: Bool
    ) -> [Endpoint] {
        var seen: Set<Endpoint> = []
        let usable = endpoints.filter { endpoint in
            let scope = endpoint.ip.scope
            return endpoint.port != 0 && scope != .unusable && (scope != .loopback || allowsLoopback)
                && !own.addresses.contains(.endpoint(endpoint)) && seen.insert(endpoint).inserted
        }
        func rank(_ endpoint: Endpoint) -> Int {
            if own.isLocal(endpoint.ip) { return endpoint == worked ? 0 : 1 }
            if endpoint == worked { return 2 }
            // Another network's private address works only through a VPN.
            return endpoint.ip.scope == .global ? 3 : 4
        }
        let ranked = usable.enumerated().sorted { (rank($0.element), $0.offset) < (rank($1.element), $1.offset) }
        return ranked.prefix(endpointsMax).map(\.element)
    }

    /// One of each family first, since a name may have many of a family that this machine cannot reach.
    package static func sample(resolved endpoints: [Endpoint]) -> [Endpoint] {
        let firsts = [endpoints.first { $0.ip.isIPv6 }, endpoints.first { !$0.ip.isIPv6 }].compactMap(\.self)
        return Array((firsts + endpoints.filter { !firsts.contains($0) }).prefix(endpointsPerNameMax))
    }
}
