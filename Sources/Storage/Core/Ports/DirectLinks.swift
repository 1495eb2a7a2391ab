/// An owner's channel over links, and what it knows of them.
package protocol DirectLinks: HolderChannel {
    /// A chunk is on its way to a holder, which cannot have confirmed it yet.
    var isUploading: Bool { get }
    /// Rises when a link ends whose holder has tickets. They have to be repeated, so that it gets the chunks otherwise.
    var interruptions: Int { get }
    /// Whether a request could reach some holder without the broker. May take some seconds to find out.
    func reachesAnyHolder() async -> Bool
    /// Whether chunks for this holder bypass the broker.
    func isLinked(_ node: NodeID) -> Bool
    /// Whether the node is linked over the LAN, where rate limits do not apply.
    func isLocal(_ node: NodeID) -> Bool
    /// Whether a holder on the LAN has fallen silent on its link, and has not been heard from since.
    func isAbsent(_ node: NodeID) -> Bool
    /// Whether an absent holder does not answer over the relay either.
    func isGone(_ node: NodeID) async -> Bool
    /// As `Broadcast.askAll`, but only linked nodes are asked.
    func askLinked<Answer: Sendable>(
        _ kind: QuestionKind, patience: Duration, limit: Int, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async -> [Answer]
}

extension DirectLinks {
    /// The holders that are not worth waiting for.
    package func gone(among nodes: some Sequence<NodeID>) async -> Set<NodeID> {
        await withTaskGroup(of: NodeID?.self) { group in
            for node in nodes.sorted() where isAbsent(node) { group.addTask { await isGone(node) ? node : nil } }
            return await group.reduce(into: []) { if let node = $1 { $0.insert(node) } }
        }
    }
}

/// How this node reaches a peer.
package enum PeerPath: Sendable, Equatable {
    /// - Parameter isIncoming: the peer dialled, so this node's port is open to it.
    case direct(Endpoint, isLocal: Bool, isIncoming: Bool)
    case relayed(Obstacle)

    package enum Obstacle: String, Sendable, Equatable, Codable {
        /// Neither side has needed a link yet.
        case untried
        /// It did not tell its addresses: it is offline, runs an older version, or has links turned off.
        case unanswered
        /// Neither side could connect to the other's addresses.
        case unreachable
    }
}

/// Where a machine is on the network.
package struct OwnNetwork: Sendable, Equatable {
    package struct Subnet: Sendable, Equatable {
        package let address: IPAddress
        package let prefixLength: Int

        package init(_ address: IPAddress, prefixLength: Int) {
            (self.address, self.prefixLength) = (address, prefixLength)
        }

        package func contains(_ other: IPAddress) -> Bool {
            guard other.bytes.count == address.bytes.count else { return false }
            return zip(address.bytes, other.bytes).enumerated().allSatisfy { index, pair in
                let bits = min(8, max(0, prefixLength - 8 * index))
                return (pair.0 ^ pair.1) >> (8 - bits) == 0
            }
        }
    }

    /// Where peers may dial this node, the most promising first; none if it does not listen.
    package var addresses: [LinkAddress]
    /// Of its LAN interfaces. A VPN is none of them, because it runs over the internet line.
    package var subnets: [Subnet]
    /// Some routers put their own address on the connections that they forward from the internet.
    package var router: IPAddress?

    package init(addresses: [LinkAddress] = [], subnets: [Subnet] = [], router: IPAddress? = nil) {
        (self.addresses, self.subnets, self.router) = (addresses, subnets, router)
    }

    /// A public IPv4 subnet is shared with the provider's other customers, so it is no LAN.
    package func isLocal(_ ip: IPAddress) -> Bool {
        guard ip != router else { return false }
        return (ip.scope == .privateNetwork || ip.scope == .global && ip.isIPv6) && subnets.contains { $0.contains(ip) }
    }
}
