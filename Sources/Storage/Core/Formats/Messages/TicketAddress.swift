/// Where a store request waits: in the lane of its slot for whoever comes first, or for one node.
package enum TicketAddress: Hashable, Sendable {
    case lane(Int)
    case node(NodeID)
}
