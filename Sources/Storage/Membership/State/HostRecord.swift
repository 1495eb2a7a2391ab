import QuloudCore

/// What a broker host keeps about its members.
package struct HostRecord: Sendable, Equatable {
    package var list: MemberList
    package var invitations: [Invitation]
    /// Where the broker will be reached, once it has moved.
    package var nextAddress: String?
    /// What members call this node, where that is not the name of its machine: it took it over in a recovery.
    package var hostName: String?
    /// The members that keep a `FabricKeyEscrow`, and for which recovery words.
    package var escrow = Escrow()

    package struct Escrow: Sendable, Equatable {
        package var words: HeadKey?
        package var keepers: Set<NodeID> = []
    }

    package func escrowKeepers(for words: HeadKey) -> Set<NodeID> {
        escrow.words == words ? escrow.keepers.intersection(list.members.map(\.node)) : []
    }

    package init(_ list: MemberList = MemberList(), invitations: [Invitation] = [], nextAddress: String? = nil) {
        (self.list, self.invitations, self.nextAddress) = (list, invitations, nextAddress)
    }
}
