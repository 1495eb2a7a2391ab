import QuloudCore
import QuloudMembership

/// How this node reaches each peer, and how peers can reach it.
package struct LinksStatus: Codable, Sendable, Equatable {
    /// The TCP port on which the node accepts links; nil if it only dials.
    package var port: UInt16?
    /// The addresses that the node tells its peers, as `host:port`.
    package var addresses: [String]
    package var peers: [Peer]
    /// Whether a peer has a link that it dialled from a public address, which proves that the port is open.
    package var isReachedFromInternet: Bool
    package var advice: ReachAdvice

    package enum Path: String, Codable, Sendable { case direct, relayed }

    package struct Peer: Codable, Sendable, Equatable, NamedNode {
        package var node: String
        package var name: String?
        /// "direct" or "relayed".
        package var path: Path
        /// Whether a direct link stays on the LAN.
        package var isLocal: Bool?
        /// True if neither side has an open port, so that a new link needs the broker or a common linked peer.
        package var isPunched: Bool?
        /// The other end of a direct link, as `address:port`; only the address if the peer dialled.
        package var address: String?
        /// Why there is no link: "untried", "unanswered" (offline, too old, or links are off) or "unreachable".
        package var obstacle: PeerPath.Obstacle?

        fileprivate init(_ node: NodeID, _ path: PeerPath) {
            self.node = node.description
            switch path {
            case .direct(let endpoint, let isLocal, _):
                self.path = .direct
                self.isLocal = isLocal
                address = endpoint.description
            case .relayed(let obstacle):
                self.path = .relayed
                self.obstacle = obstacle
            }
        }
    }

    package init(port: UInt16?, addresses: [LinkAddress], paths: [NodeID: PeerPath], advice: ReachAdvice) {
        self.port = port
        self.addresses = addresses.map(\.description)
        peers = paths.sorted { $0.key < $1.key }.map { Peer($0.key, $0.value) }
        isReachedFromInternet = paths.values.contains { path in
            guard case .direct(let endpoint, let isLocal, let isIncoming) = path else { return false }
            return isIncoming && !isLocal && endpoint.ip.scope == .global
        }
        self.advice = advice
    }

    package func peer(_ node: String) -> Peer? { peers.first { $0.node == node } }

    package mutating func mark(punched: Set<NodeID>) {
        let nodes = punched.map(\.description)
        for index in peers.indices where peers[index].path == .direct && nodes.contains(peers[index].node) {
            peers[index].isPunched = true
        }
    }

    /// What to do so that peers on the internet can dial this node; nil if one has, or if the node does not listen.
    package var portRemedy: String? {
        guard let port, !isReachedFromInternet else { return nil }
        let isMapped = advice.mapping(of: .links)?.externalPort != nil
        guard isMapped || !advice.isPortTemporary else {
            return "port \(port) changes at each start, so choose a free one, as in "
                + "`quloud config set links.listen 0.0.0.0:14223`, and forward that on the router"
        }
        let naming = advice.knowsPublicAddress ? "" : "; then set links.public_host to the public name or address"
        return advice.remedy(forClosed: port, of: .links) + naming
    }

    /// Adds the members' names, and sorts by them.
    mutating func name(by friends: FriendBook) {
        peers.name(by: friends)
        peers.sort { ($0.name ?? "~", $0.node) < ($1.name ?? "~", $1.node) }
    }
}
