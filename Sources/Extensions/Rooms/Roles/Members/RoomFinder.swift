import QuloudCore
import QuloudCrypto
import QuloudSharing
import Synchronization

/// Finds rooms and their hosts, and keeps what this node knows of them up to date.
package struct RoomFinder: Sendable {
    private let me: Participant

    package init(_ me: Participant) { self.me = me }

    /// The rooms that members host, and the members that did not answer.
    func survey() async throws -> (rooms: [SeenRoom], silent: [NodeID]) {
        let outage = Mutex<FabricError?>(nil)
        let lists = try await me.each(me.line.members().subtracting([me.node.id])) { [me] node -> [RoomView]? in
            do {
                return try await me.ask(node, RoomStep.list, as: .host, isBrief: true) as [RoomView]?
            } catch let error as FabricError {
                // Without the broker, members with a direct link still answer.
                outage.withLock { $0 = error }
                return nil
            }
        }
        var (rooms, silent) = ([SeenRoom](), [NodeID]())
        for (node, result) in lists {
            guard case .success(let views?) = result else {
                silent.append(node)
                continue
            }
            for view in views.prefix(RoomLimits.rooms) {
                do throws(RoomError) {
                    rooms.append(try seen(view, at: node))
                } catch {
                    me.warn("ignoring a room of \(me.name(of: node)): \(error.failure.message)")
                }
            }
        }
        if silent.count == lists.count, let error = outage.withLock({ $0 }) { throw error }
        let listed = Dictionary(grouping: rooms, by: \.host)
        me.memory.listed.withLock { $0 = $0.filter { silent.contains($0.key) }.merging(listed) { $1 } }
        return (rooms, silent)
    }

    /// This node's rooms and those that members host, each once.
    package func all() async throws -> (rooms: [RoomState], silent: [NodeID]) {
        var (own, (hosted, silent)) = (try await me.book.all(), try await survey())
        for (place, state) in own.enumerated() {
            guard let id = state.known?.id, !state.isHosted, let host = state.seen?.host else { continue }
            let listed = hosted.first { $0.founding.id == id }
            // Hosts do not list what is over.
            guard !state.phase.isOver, listed?.phase != state.phase, listed != nil || !silent.contains(host) else {
                continue
            }
            do {
                own[place] = try await refresh(listed.map(RoomState.init) ?? state)
            } catch let error as RoomError {
                me.warn(error.failure.message)
            }
        }
        let known = Set(own.compactMap(\.known?.id))
        hosted.removeAll { known.contains($0.founding.id) }
        return (own + hosted.map(RoomState.init), silent)
    }

    /// - Parameter isNew: this node may not take part in it yet, so all members are asked.
    package func room(called name: String, isNew: Bool = false, prefersRunning: Bool = true) async throws -> RoomState {
        if !isNew, let own = try await me.book.all().room(called: name, prefersRunning: prefersRunning) { return own }
        let (rooms, silent) = try await all()
        if let found = try rooms.room(called: name, prefersRunning: prefersRunning) { return found }
        try RoomError.require(
            silent.isEmpty, .hostAway, .host,
            "no member that answered hosts a room \(name); no answer from \(silent.map(me.name).joined(separator: ", "))"
        )
        throw Failure(.notFound, "there is no room \(name)", hint: "run `quloud room list` to list the rooms")
    }

    /// Asks the host for the room's state. It is logged only if this node takes part.
    package func refresh(_ state: RoomState, logs: Bool = false) async throws -> RoomState {
        guard let known = state.known else { return state }
        var host = state.isHosted ? me.node.id : state.seen?.host ?? me.node.id
        let step = RoomStep.state(room: known.id)
        var view: RoomView? = try await me.ask(host, step, as: .host)
        if view == nil, let moved = try await find(known.id, besides: host) {
            host = moved.host
            view = moved.view
        }
        guard let view else { throw away(host, known) }
        if !logs, try await me.book.state(of: known.id) == nil { return RoomState(try seen(view, at: host)) }
        return try await note(view, of: known.id, at: host)
    }

    /// A host that has recovered its machine is another node. Its list would not do, because it lacks rooms that are over.
    private func find(_ id: Bytes32, besides former: NodeID) async throws -> SeenRoom? {
        let others = try await me.line.members().subtracting([me.node.id, former])
        let answers = try await me.each(others) { node -> SeenRoom? in
            let view: RoomView? = try await me.ask(node, RoomStep.state(room: id), as: .host, isBrief: true)
            return try view.map { try seen($0, at: node) }
        }
        return answers.compactMap { try? $0.result.get() }.filter { $0.founding.id == id }.max { $0.phase < $1.phase }
    }

    /// Logs a host's view, if it can follow the one before it.
    func note(_ view: RoomView, of id: Bytes32, at host: NodeID) async throws -> RoomState {
        let seen = try seen(view, at: host)
        try RoomError.require(
            seen.founding.id == id, .definitionChanged, .host, "the host sent another room's definition")
        return try await me.book.change(id) { state in
            if let earlier = state.seen { try seen.require(follows: earlier) }
            return state.seen?.view == view ? [] : [.seen(view)]
        }
    }

    func ask<Reply: WireValue>(_ room: SeenRoom, _ step: RoomStep) async throws -> Reply {
        guard let reply: Reply = try await me.ask(room.host, step, as: .host) else {
            throw away(room.host, room.founding)
        }
        return reply
    }

    /// Fetches and checks a transcript up to the statement of `phase`.
    func transcript(of id: Bytes32, at host: NodeID, until phase: RoomPhase) async throws -> Transcript {
        var (transcript, start): (Transcript?, Int?) = (nil, 0)
        // Every page brings a record, or passes some of the host's own entries.
        for _ in 0..<RoomLimits.respondents * (RoomLimits.enrolments + 3) {
            guard let from = start else { break }
            guard
                let page: TranscriptPage = try await me.ask(host, RoomStep.transcript(room: id, from: from), as: .host)
            else { throw RoomError(.hostAway, .host, "\(me.name(of: host)) stopped sending the transcript") }
            for record in page.records {
                try transcript.add(record)
                try RoomError.require(
                    transcript?.id == id, .definitionChanged, .host, "the transcript is another room's")
                if let transcript, transcript.phase == phase { return transcript }
                await Task.yield()
            }
            try Task.checkCancellation()
            start = page.next
        }
        throw RoomError(.wrongState, .host, "the transcript ends before the room is \(phase.name)")
    }

    private func seen(_ view: RoomView, at node: NodeID) throws(RoomError) -> SeenRoom {
        let seen = try SeenRoom(view)
        try RoomError.require(seen.host == node, .signatureInvalid, .host, "the room has another host")
        return seen
    }

    private func away(_ host: NodeID, _ room: Transcript) -> RoomError {
        RoomError(.hostAway, .host, "\(me.name(of: host)), the host of room \(room.terms.name), does not answer")
    }
}

extension RoomState {
    /// For a state that `RoomFinder.refresh` has returned.
    func current() throws(RoomError) -> SeenRoom {
        guard let seen else { throw RoomError(.hostAway, .host, "the host has not told the room's state") }
        return seen
    }
}
