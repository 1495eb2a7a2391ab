import QuloudConfiguration
import QuloudCore
import QuloudNATS
import QuloudNetwork

extension Configuration {
    /// Refuses an address that a listener could not take, while it still works at the old one.
    /// - Parameter brokerPort: of the broker that runs now, which may have chosen it.
    func requireNewListeners(replacing old: Configuration, brokerPort: UInt16?) throws(Failure) {
        var wanted: [(key: String, address: String)] = []
        if fabric.broker == .embedded, broker.listen != old.broker.listen {
            wanted.append(("broker.listen", broker.listen))
        }
        if page.enabled, page.listen != old.page.listen { wanted.append(("page.listen", page.listen)) }
        // Its port is tested when it is bound. That accepts a missing address, for a VPN that comes up after the node.
        if links.enabled, links.listen != old.links.listen, let new = HostAndPort(links.listen, allowingPortZero: true)
        {
            wanted.append(("links.listen", "\(new.bracketedHost):0"))
        }
        let moving = [(old.page.listen, page.listen), (old.links.listen, links.listen)]
        var vacated = moving.filter { $0 != $1 }.compactMap { HostAndPort($0.0, allowingPortZero: true) }
        if broker.listen != old.broker.listen, let brokerPort,
            let own = HostAndPort(old.broker.listen, allowingPortZero: true)
        {
            vacated += [HostAndPort("\(own.bracketedHost):\(brokerPort)", allowingPortZero: true)].compactMap(\.self)
        }
        for (key, text) in wanted {
            guard let address = HostAndPort(text, allowingPortZero: true),
                let obstacle = Self.obstacle(to: address, besides: vacated)
            else { continue }
            throw Failure(
                .usage, "cannot change \(key): \(obstacle)", hint: "choose a free port on an address of this machine")
        }
    }

    /// - Parameter vacated: where this node listens now, and will not after the change.
    private static func obstacle(to address: HostAndPort, besides vacated: [HostAndPort]) -> String? {
        // Even a low port may be open to the broker's service.
        if ListeningPort.state(of: 0, on: address.host) == .foreign {
            return ListeningPort.obstacle(to: 0, on: address.host)
        }
        guard ListeningPort.state(of: address.port, on: address.host) == .taken else { return nil }
        let own = vacated.filter { $0.port == address.port }.map(\.host)
        guard !own.isEmpty else { return ListeningPort.obstacle(to: address.port, on: address.host) }
        guard isWildcard(address.host), own.allSatisfy({ !isWildcard($0) && IPAddress(literal: $0) != nil }) else {
            return nil
        }
        // The node's own socket is in the way of the test, so each other address is tested by itself.
        let others = Set(((try? Interfaces.read())?.addresses ?? []).map(\.ip.description) + ["127.0.0.1"])
        return others.subtracting(own).sorted().first {
            ListeningPort.state(of: address.port, on: $0) == .taken && !$0.contains(":")
        }
        .flatMap { ListeningPort.obstacle(to: address.port, on: $0) }
    }

    private static func isWildcard(_ host: String) -> Bool { host == "0.0.0.0" || host == "::" }
}
