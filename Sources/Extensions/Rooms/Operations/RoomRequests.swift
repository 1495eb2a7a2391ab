import QuloudCore
import QuloudCrypto
import QuloudServices

/// `quloud room create`.
package struct CreateRoomRequest: Operation {
    package static let name = "create-room"
    package static let fabricNeed = FabricNeed.always

    package var plan: RoomPlan
    package var talliers: [String]

    package init(_ plan: RoomPlan, talliers: [String]) { (self.plan, self.talliers) = (plan, talliers) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RoomOutcome<RoomReport> {
        let talliers = try await node.nodes(called: talliers)
        return try await node.taking(emit) { me in
            if plan.terms.needsPIN { _ = try await me.bfv.selfTest() }
            let id = try await Organiser(me).create(plan, talliers: talliers)
            var room = try await me.book.change(id) { _ in [] }
            if talliers.contains(me.node.id) { room = try await Tallier(me).agree(to: room) }
            if !node.isRunning { me.warn("members reach the room only while this node runs") }
            return try RoomReport(room, at: me)
        }
    }
}

/// `quloud room list`.
package struct RoomsRequest: Operation {
    package static let name = "rooms"
    package static let fabricNeed = FabricNeed.always

    package struct List: Codable, Sendable, Equatable {
        /// The oldest first.
        package var rooms: [RoomReport]
        /// Members that did not answer.
        package var silent: [String]
    }

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RoomOutcome<List> {
        try await node.taking(emit) { me in
            let (rooms, silent) = try await RoomFinder(me).all()
            // No failure: members are often offline, and one without a holder listens only once it has a room.
            if !silent.isEmpty {
                let names = silent.map(me.name).sorted().joined(separator: ", ")
                me.warn("no answer from \(names), so any rooms there may be missing or out of date")
            }
            return List(
                rooms: try rooms.map { try RoomReport($0, at: me) }.sorted {
                    ($0.createdAt, $0.room) < ($1.createdAt, $1.room)
                },
                silent: silent.map(me.name).sorted())
        }
    }
}

/// `quloud room show`, `tally`, `join`, `open`, `close` and `cancel`.
package struct ChangeRoomRequest: Operation {
    package static let name = "change-room"
    package static let fabricNeed = FabricNeed.always

    package enum Action: String, Codable, Sendable {
        case show, tally, join, open, close, cancel
    }

    package var action: Action
    package var room: String
    /// For joining, instead of the one that the room names.
    package var profile: String?

    package init(_ action: Action, _ room: String) { (self.action, self.room) = (action, room) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RoomOutcome<RoomReport> {
        try await node.taking(emit) { me in
            let finder = RoomFinder(me)
            switch action {
            case .show:
                let found = try await finder.room(called: room, isNew: true, prefersRunning: false)
                return try RoomReport(
                    found.isHosted || found.phase.isOver ? found : await finder.refresh(found), at: me)
            case .tally:
                return try RoomReport(await Tallier(me).agree(to: finder.room(called: room, isNew: true)), at: me)
            case .join:
                return try RoomReport(
                    await Respondent(me).join(finder.room(called: room, isNew: true), profile: profile), at: me)
            case .open, .close, .cancel: return try RoomReport(await organise(as: me), at: me)
            }
        }
    }

    private func organise(as me: Participant) async throws -> RoomState {
        guard let id = try await me.book.all().filter(\.isHosted).room(called: room)?.known?.id else {
            throw Failure(
                .notFound, "this node hosts no room \(room)", hint: "only the organiser can \(action.rawValue) a room")
        }
        let organiser = Organiser(me)
        switch action {
        case .open: try await organiser.open(id)
        case .cancel: try await organiser.cancel(id)
        default:
            try await organiser.close(id)
            try await organiser.count(id)
        }
        return try await me.book.change(id) { _ in [] }
    }
}
