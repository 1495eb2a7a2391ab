import QuloudCore
import QuloudCrypto
import QuloudSharing

/// A room on its host, with the records that a change has added.
package struct HostedRoom: Sendable {
    package let plan: RoomState.Plan
    package private(set) var transcript: Transcript
    private(set) var added: [RoomRecord] = []

    init?(_ state: RoomState) {
        guard let plan = state.plan, let transcript = state.transcript else { return nil }
        (self.plan, self.transcript) = (plan, transcript)
    }

    mutating func add(_ record: RoomRecord) throws(RoomError) {
        try transcript.add(record)
        added.append(record)
    }

    mutating func enter(_ phase: RoomPhase) throws(RoomError) { try add(transcript.entering(phase, by: plan.key)) }

    func claim(of node: NodeID) -> Signed<HostClaim> {
        Signed(HostClaim(room: transcript.id, node: node), by: plan.key)
    }
}

extension Participant {
    package func hosted(_ id: Bytes32) async throws -> HostedRoom { try Self.hosted(await book.state(of: id)) }

    /// Logs the records that `change` adds, all or none.
    @discardableResult
    func add(to id: Bytes32, _ change: (inout HostedRoom) throws -> Void) async throws -> HostedRoom {
        _ = try await hosted(id)
        let state = try await book.change(id) { state in
            var room = try Self.hosted(state)
            try change(&room)
            return room.added.map(RoomEntry.record)
        }
        return try Self.hosted(state)
    }

    private static func hosted(_ state: RoomState?) throws(RoomError) -> HostedRoom {
        guard let room = state.flatMap(HostedRoom.init) else {
            throw RoomError(.hostAway, .local, "this node does not host the room")
        }
        return room
    }
}
