import QuloudCore

/// The result of a liveness check.
package struct Roll: Sendable, Equatable {
    package var present: Set<NodeID> = []
    /// Nodes that hold chunks of this owner and did not answer, with their silences as they are now.
    package var silent: [NodeID: Silence] = [:]
    /// Those of them that were given up now, with how many replicas.
    package var givenUp: [NodeID: Int] = [:]
    /// Nodes that hold chunks and speak another protocol. They are not silent, and never given up by themselves.
    package var incompatible: Set<NodeID> = []
    /// Holders that could not be asked, because the broker is away and they have no link. Nothing is recorded of them.
    package var unasked: Set<NodeID> = []
    /// Holders that answered that their stores do not work. They count as silent.
    package var unusable: Set<NodeID> = []
    /// Those that answered, hold something and whose clocks are off: by how much they are ahead.
    package var clocksOff: [NodeID: Duration] = [:]
    /// Of those that answered, have something of this owner's and want it moved away.
    package var leaving: [NodeID: LeaveNotice] = [:]
    /// In a large network: the nodes that were asked to miss this owner.
    var watching: Set<NodeID> = []
}
