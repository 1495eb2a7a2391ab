import QuloudCore

/// Which endpoints two nodes dial at the same time. A peer's offer is foreign input.
package enum PunchRule {
    package struct Pair: Sendable, Equatable {
        package let own: Endpoint
        package let other: Endpoint
    }

    /// Most routers keep a connection's port, so that is assumed if the broker has not told another.
    /// - Parameter outside: where the broker sees `port`.
    package static func offer(port: UInt16, outside: Endpoint?, own: OwnNetwork) -> PunchOffer {
        let global = own.addresses.compactMap(\.endpoint?.ip).filter { $0.scope == .global }
        let guessed = Endpoint(global.last { !$0.isIPv6 } ?? .any(isIPv6: false), port: port)
        let seen = outside.flatMap { $0.ip.scope == .global && !$0.ip.isIPv6 ? $0 : nil }
        let ipv6 = global.first(where: \.isIPv6).map { Endpoint($0, port: port) }
        return PunchOffer([ipv6, seen ?? guessed].compactMap(\.self))
    }

    /// A member that passes an offer on puts in the public IPv4 address that it sees, which the sender may not know.
    package static func passedOn(_ offer: PunchOffer, from source: IPAddress) -> PunchOffer {
        guard source.scope == .global, !source.isIPv6 else { return offer }
        return PunchOffer(offer.endpoints.map { $0.ip.isIPv6 ? $0 : Endpoint(source, port: $0.port) })
    }

    /// IPv6 comes first, because no router changes its ports. Only high ports of public addresses are dialled.
    package static func pair(_ own: PunchOffer, with other: PunchOffer, on network: OwnNetwork) -> Pair? {
        let usable = other.endpoints.filter { $0.ip.scope == .global && $0.port >= 1024 && !network.isLocal($0.ip) }
        let pairs = usable.compactMap { target in
            own.endpoints.first { $0.ip.isIPv6 == target.ip.isIPv6 }.map { Pair(own: $0, other: target) }
        }
        return pairs.first(where: \.own.ip.isIPv6) ?? pairs.first
    }
}

/// Bounds the bursts of dials that other nodes can cause. A burst that ends in a link went to the right address, and
/// does not count.
package struct PunchBudget: Sendable {
    package static let perPeer = 6
    package static let inAll = 48
    package static let span: Duration = .seconds(300)

    private var bursts: [(peer: NodeID, at: Duration)] = []

    package init() {}

    package mutating func take(for peer: NodeID, at now: Duration) -> Bool {
        bursts.removeAll { now - $0.at >= Self.span }
        guard bursts.count < Self.inAll, bursts.count(where: { $0.peer == peer }) < Self.perPeer else { return false }
        bursts.append((peer, now))
        return true
    }

    package mutating func giveBack(for peer: NodeID) {
        if let last = bursts.lastIndex(where: { $0.peer == peer }) { bursts.remove(at: last) }
    }
}
