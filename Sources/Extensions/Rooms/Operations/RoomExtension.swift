import QuloudCore
import QuloudCrypto
import QuloudEventLogs
import QuloudHolder
import QuloudMembership
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSharing
import QuloudSystem
import Synchronization

package struct RoomExtension: NodeExtension, LogGuard {
    /// What the node has for rooms and tables. The simulator gives it nothing.
    package struct Equipment: Sendable {
        let keys: NodeKeys
        let time: any TimeSource
        let engine: any BFVEngine
        let evaluatesFor: [String]

        package init(_ keys: NodeKeys, time: any TimeSource, engine: any BFVEngine, evaluatesFor: [String]) {
            (self.keys, self.time, self.engine, self.evaluatesFor) = (keys, time, engine, evaluatesFor)
        }
    }

    private final class State: Sendable {
        let memory = Participant.Memory()
        let pending = PendingSteps()
        let watch = RoomWatch()
        /// The running node.
        let node = Mutex<NodeServices?>(nil)
        let hasRoom = Promise<Void>()
    }

    package static let component = ComponentName.rooms
    package static let operations: [any Operation.Type] = [
        SetProfileRequest.self, ProfilesRequest.self, CreateRoomRequest.self, RoomsRequest.self, ChangeRoomRequest.self,
        AnswerRoomRequest.self, RoomResultRequest.self, RoomProofRequest.self, CheckBFVRequest.self,
        StageRowsRequest.self, PutTableRequest.self, QueryTableRequest.self, TablesRequest.self, DropTableRequest.self,
    ]

    private let equipment: Equipment?
    private let state = State()
    let stagedRows = Sessions<[UInt8]>()

    package init(_ equipment: Equipment? = nil) { self.equipment = equipment }

    package var requestHandlers: [QuestionKind: RequestHandler] {
        let handler: RequestHandler = { question, router, _ in try await answer(question, checkedBy: router) }
        return [.room: handler, .table: handler]
    }

    /// Why a user may not change a log; nil if it is no log of this extension. Only a room that is over may be trimmed.
    package func objection(to log: String, isTrim: Bool, in node: NodeServices) async throws -> String? {
        guard RoomBook.isOfRoom(log) || [KeyKeeper.log, TableOwner.log, Profiles.log].contains(log) else { return nil }
        guard RoomBook.isOfRoom(log), isTrim else { return "Quloud keeps its own records in it" }
        let rooms = try await participant(in: node) { _ in }.book.all()
        let running = rooms.filter { !$0.phase.isOver }.compactMap(\.known).first { RoomBook.log(of: $0.id) == log }
        return running.map { "room \($0.terms.name) is not over yet, as far as `quloud room list` has learnt" }
    }

    package func run(in node: NodeServices) async {
        state.node.withLock { $0 = node }
        await untilCancelled()
        state.node.withLock { $0 = nil }
        state.pending.expire(now: nil)
    }

    package func awaitRequests(for owner: OwnerService) async throws {
        guard equipment?.evaluatesFor.isEmpty != false else { return }
        // Logs that cannot be listed yet may well be of rooms.
        guard let logs = try? await LogRoomStore(owner: owner, onRoom: {}).names(),
            !logs.contains(where: RoomBook.isOfRoom)
        else { return }
        try await state.hasRoom.value()
    }

    private func answer(_ question: Question, checkedBy router: RequestRouter) async throws -> [UInt8]? {
        guard let equipment, let member = question.sender, [.room, .table].contains(question.kind) else { return nil }
        let request = try StepRequest(opening: question.request, as: question.kind, at: equipment.keys)
        try router.admit(request.context, in: question, from: request.sender.signingKey)
        let step: any Step
        do {
            step =
                question.kind == .room
                ? try RoomStep(encoded: request.step.bytes) : try TableStep(encoded: request.step.bytes)
        } catch {
            throw MessageError(error)
        }
        let answer = try await answer(step, of: request, from: member, time: equipment.time)
        do {
            return try answer.sealed(to: request.replyKey, request: SHA256.hash(question.request), by: equipment.keys)
        } catch {
            throw MessageError(error)
        }
    }

    private func answer(_ step: some Step, of request: StepRequest, from member: NodeID, time: any TimeSource)
        async throws -> StepAnswer
    {
        guard let node = state.node.withLock({ $0 }) else { return .pending }
        guard let owner = try? node.owner(), !owner.context.settings.readsOnly else {
            if case .list? = step as? RoomStep { return StepAnswer([RoomView]()) }
            return .refused(
                RoomError(step is RoomStep ? .hostAway : .evaluationRefused, .local, "it has no owner role"))
        }
        let me = try backgroundParticipant(in: node)
        let key = SHA256.hash(parts: type(of: step).kind.rawValue, request.sender.signingKey, request.step.bytes)
        return try await state.pending.answer(key, of: member, time: time) {
            await StepRouter(me).answer(step, from: request.sender, at: member)
        }
    }

    package func periodicTasks(of owner: OwnerService) -> [PeriodicTask] {
        guard let time = equipment?.time else { return [] }
        let expiry = PeriodicTask("expiry of room steps", after: .seconds(300), every: .seconds(300)) { _ in
            state.pending.expire(now: time.uptime)
            state.memory.challenges.expire(now: time.uptime)
            state.memory.queries.expire(now: time.uptime)
            stagedRows.expire(now: time.uptime)
        }
        let watching = PeriodicTask("check of rooms", after: RoomWatch.interval, every: RoomWatch.interval) { _ in
            guard let node = state.node.withLock({ $0 }), try !node.owner().context.settings.isAlone,
                !owner.context.settings.readsOnly
            else { return }
            do {
                try await state.watch.look(as: backgroundParticipant(in: node))
            } catch is FabricError {
                // Status reports the outage, and the next look makes up for this one.
            }
        }
        return [expiry, watching]
    }

    package func add(to status: inout OwnerStatus, of owner: OwnerService) {
        guard let equipment else { return }
        let waiting = state.memory.waitingRooms(for: equipment.keys.id, at: equipment.time.now)
        status.waitingRooms = waiting.isEmpty ? nil : waiting
    }

    /// Its warnings go to the daemon log.
    private func backgroundParticipant(in node: NodeServices) throws -> Participant {
        let logger = try node.owner().logger
        return try participant(in: node, isInBackground: true) { event in
            guard case .note(let note) = event, note.isWarning else { return }
            logger.tell(.workFailed, note.text, [.work: .string("rooms and tables"), .error: .string(note.text)])
        }
    }

    func participant(in node: NodeServices, isInBackground: Bool = false, emit: @escaping Emit) throws -> Participant {
        guard let equipment else { throw Failure(.failed, "this node cannot take part in rooms or tables") }
        let owner = try node.owner()
        let (context, name) = (owner.context, node.friends.name(of: node.node) ?? node.host)
        var line = FabricRoomLine(node, context, as: name)
        line.isInBackground = isInBackground
        var me = Participant(
            equipment.keys, context.keys.contact, named: name, secret: LogRoomStore.secret(of: context),
            time: context.time,
            store: LogRoomStore(owner: owner) { [state] in state.hasRoom.fulfil(.success(())) },
            line: line, files: SnapshotTables(node: node, emit: emit),
            engine: equipment.engine, memory: state.memory)
        me.evaluatesFor = equipment.evaluatesFor
        me.warn = { emit(.note(NoteReport(isWarning: true, text: $0))) }
        return me
    }
}

extension NodeServices {
    /// Carries out an operation of rooms or tables.
    /// - Parameter isLocal: it needs no more than this owner's logs, so a read-only node may carry it out.
    func taking<Report>(_ emit: @escaping Emit, isLocal: Bool = false, _ work: (Participant) async throws -> Report)
        async throws
        -> RoomOutcome<Report>
    {
        if !isLocal { try owner().requireRight() }
        let me = try extensions.required(RoomExtension.self).participant(in: self, emit: emit)
        return try await RoomOutcome { try await work(me) }
    }

    /// The nodes that people mean by names or ids, each once.
    func nodes(called names: [String]) async throws -> [NodeID] {
        if names.contains(where: { friends.node(called: $0) == nil }) { await askForFriends() }
        var nodes: [NodeID] = []
        for name in names {
            let found = try peer(called: name)
            if !nodes.contains(found) { nodes.append(found) }
        }
        return nodes
    }
}
