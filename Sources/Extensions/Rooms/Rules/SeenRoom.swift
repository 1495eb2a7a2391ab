import QuloudCore
import QuloudSharing

/// A view whose signatures and commitments hold.
package struct SeenRoom: Sendable {
    package let view: RoomView
    package let founding: Transcript

    package init(_ view: RoomView) throws(RoomError) {
        (self.view, founding) = (view, try Transcript(checking: view.founding))
        let (key, id) = (founding.proposal.key, founding.id)
        try RoomError.require(
            view.host.isSigned(by: key) && view.host.value.room == id
                && view.latest.map { $0.isSigned(by: key) && $0.value.room == id } ?? true,
            .signatureInvalid, .host, "the room's state is not signed with its key")
        let isFounded = founding.phase == .enrolling && phase >= .enrolling
        try RoomError.require(
            isFounded || founding.phase == .draft && [.draft, .cancelled].contains(phase), .definitionChanged, .host,
            "the room's state does not follow from its definition")
        if let criteria = view.criteria { try founding.require(criteria) }
    }

    package var phase: RoomPhase { view.latest?.value.phase ?? .draft }
    package var host: NodeID { view.host.value.node }

    /// Throws unless this can be a later view of the same room.
    func require(follows earlier: SeenRoom) throws(RoomError) {
        try RoomError.require(
            founding.id == earlier.founding.id
                && earlier.founding.definition.map { $0 == founding.definition } ?? true,
            .definitionChanged, .host, "the room's definition is not the one that this node has seen")
        try RoomError.require(
            phase >= earlier.phase, .wrongState, .host,
            "the room was \(earlier.phase.name), and its host now says that it is \(phase.name)")
    }
}
