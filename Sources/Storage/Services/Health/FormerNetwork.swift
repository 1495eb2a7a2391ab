import QuloudOwner

/// The network that the lost machine was in, for a recovery that did not start from that network.
package struct FormerNetwork: Codable, Sendable, Equatable {
    package enum Role: String, Codable, Sendable, CaseIterable { case host, member, stranger, external }

    package var role: Role
    /// Where a host listens, a member's broker, a stranger's link, or an external broker's URL; nil if it is not known.
    package var address: String?
    /// What the network calls a member, and its host.
    package var name: String?
    package var hostName: String?
    /// This machine hosts the network again.
    package var isResumed = false
    /// Why it does not, or why the members that reconnected could not be asked.
    package var problem: String?

    package init(_ role: Role, address: String? = nil, name: String? = nil, hostName: String? = nil) {
        (self.role, self.address, self.name, self.hostName) = (role, address, name, hostName)
    }
}

extension [AwaitedSource] {
    /// With the way to those that are not stores. nil: this machine has joined a network, or the way is not known.
    package func reached(through network: FormerNetwork?) -> [AwaitedSource] {
        map { source in
            guard !source.kind.isStore else { return source }
            var source = source
            source.network = network
            if let network { source.needsNetwork = !network.isResumed }
            return source
        }
    }
}
