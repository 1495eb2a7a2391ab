import QuloudCore
import QuloudCrypto
import QuloudServices
import QuloudSharing
import Synchronization

/// Finds out which rooms wait for this node's user. It asks the hosts, because a node without a holder does not listen
/// for requests until it has a room.
package final class RoomWatch: Sendable {
    static let interval: Duration = .seconds(120)
    /// So that a node's idle traffic does not grow with the network.
    private static let pausePerMember: Duration = .seconds(300)

    private let nextSurvey = Mutex<Duration>(.zero)

    package init() {}

    package func look(as me: Participant) async throws {
        try await followOwnRooms(as: me)
        guard me.time.uptime >= nextSurvey.withLock({ $0 }) else { return }
        let members = try await me.line.members().count
        if members > 0 { _ = try await RoomFinder(me).all() }
        nextSurvey.withLock { $0 = me.time.uptime + Self.pausePerMember * max(members, 3) }
    }

    /// Asks whether or not the profile meets the criteria, so that the host learns nothing from it.
    private func followOwnRooms(as me: Participant) async throws {
        for state in try await me.book.all() where !state.isHosted && state.phase < .closed {
            guard let room = state.seen else { continue }
            let id = room.founding.id
            do {
                let view: RoomView? = try await me.ask(room.host, RoomStep.state(room: id), as: .host, isBrief: true)
                if let view { _ = try await RoomFinder(me).note(view, of: id, at: room.host) }
            } catch let error as RoomError {
                me.warn(error.failure.message)
            }
        }
    }
}

extension Participant.Memory {
    /// It uses neither the disk nor the network.
    package func waitingRooms(for node: NodeID, at now: Timestamp) -> [WaitingRoom] {
        let own = rooms.states
        let known = Set(own.compactMap(\.known?.id))
        let others = listed.withLock { Array($0.values.joined()) }.filter { !known.contains($0.founding.id) }
        let waiting = (own + others.map(RoomState.init)).compactMap { state -> WaitingRoom? in
            guard let room = state.known, let action = state.awaitedAction(of: node, at: now) else { return nil }
            return WaitingRoom(room: room.id.hex, name: room.terms.name, action: action)
        }
        return waiting.sorted { $0.room < $1.room }
    }
}
