import QuloudCore
import QuloudCrypto
import QuloudSharing

/// What the organiser does with a room on its own node.
package struct Organiser: Sendable {
    private let me: Participant

    package init(_ me: Participant) { self.me = me }

    package func create(_ plan: RoomPlan, talliers: [NodeID]) async throws -> Bytes32 {
        try check(plan, talliers: talliers)
        let seed = SecretBytes(random: 32)
        let (criteria, questions) = (
            Salted(plan.criteria, salt: RandomSource.bytes32()), Salted(plan.questions, salt: RandomSource.bytes32())
        )
        let key = try Ed25519.KeyPair(seed: seed)
        let proposal = RoomProposal(
            organiser: me.card, createdAt: me.time.now, terms: plan.terms, criteria: criteria.commitment,
            questions: questions.commitment, talliers: talliers, key: key.publicKey)
        let signed = Signed(proposal, by: me.keys)
        var records = [RoomRecord.proposal(signed)]
        if talliers.isEmpty { records.append(try Transcript(signed).entering(.enrolling, by: key)) }
        try await me.memory.creations.withLock {
            try await requireSpace(for: plan.terms.name)
            try await me.book.change(proposal.digest) { _ in
                [.plan(seed: seed.logged, criteria: criteria, questions: questions)] + records.map(RoomEntry.record)
            }
        }
        try await me.tryUpload(RoomBook.log(of: proposal.digest))
        return proposal.digest
    }

    /// Ends enrolment. The list of profiles is signed before the criteria are revealed.
    package func open(_ id: Bytes32) async throws {
        try await change(id) { room in
            guard room.transcript.phase != .open else { return }
            try room.transcript.require(.enrolling, "open it")
            let (joined, minimum) = (room.transcript.seats.count, room.transcript.terms.minimum)
            try RoomError.require(
                joined >= minimum, .tooFewAnswers, .nobody,
                "only \(joined) joined, the room needs \(minimum) answers, and nobody can join once it is open")
            try room.enter(.open)
            try room.add(.reveal(criteria: room.plan.criteria, questions: room.plan.questions))
        }
    }

    package func close(_ id: Bytes32) async throws {
        try await change(id) { room in
            guard ![.closed, .counted].contains(room.transcript.phase) else { return }
            try room.transcript.require(.open, "close it")
            try room.enter(.closed)
        }
    }

    package func cancel(_ id: Bytes32) async throws {
        try await change(id) { if $0.transcript.phase != .cancelled { try $0.enter(.cancelled) } }
    }

    /// Collects the partial decryptions that are still missing.
    package func count(_ id: Bytes32) async throws {
        let room = try await me.hosted(id)
        guard room.transcript.phase != .counted else { return }
        try room.transcript.require(.closed, "count the answers")
        guard let closing = room.transcript.statements[.closed] else { return }
        let step = RoomStep.decrypt(closing, room.claim(of: me.node.id))
        let talliers = room.transcript.proposal.talliers
        let asked = talliers.filter { room.transcript.shares[$0] == nil }
        let results = try await me.each(asked) { try await collect(step, from: $0, for: id) }
        if results.contains(where: { $0.result == .success(false) }) {
            // A tallier that recovered its machine is another node now.
            let others = try await me.line.members().union([me.node.id]).subtracting(talliers)
            _ = try await me.each(others) { try await collect(step, from: $0, for: id, isBrief: true) }
        }
        try await change(id) { room in
            guard room.transcript.phase == .closed else { return }
            let missing = talliers.filter { room.transcript.shares[$0] == nil }
            for (node, result) in results where missing.contains(node) { _ = try result.get() }
            try RoomError.require(
                missing.isEmpty, .tallierAway, .tallier,
                "the room is closed, but not counted: no answer from \(missing.map(me.name).joined(separator: ", "))")
            try room.enter(.counted)
        }
    }

    /// The answers in a room with sealed ones, by respondent; nil for a ballot that cannot be read.
    package func sealedAnswers(in id: Bytes32) async throws -> [(name: String, answers: [RoomAnswer]?)] {
        let room = try await me.hosted(id)
        var all: [(name: String, answers: [RoomAnswer]?)] = []
        try await me.store.each(in: RoomBook.log(of: id)) { (entry: RoomEntry) in
            guard case .record(.ballot(let ballot)) = entry, let seat = room.transcript.seats[ballot.value.card] else {
                return
            }
            all.append(
                (
                    me.name(of: seat.member),
                    SealedAnswers.open(ballot.value, to: room.plan.questions.value, with: room.plan.key)
                ))
        }
        return all
    }

    /// Returns whether the node answered.
    private func collect(_ step: RoomStep, from node: NodeID, for id: Bytes32, isBrief: Bool = false) async throws
        -> Bool
    {
        guard let share: TallyShare = try await me.ask(node, step, as: .tallier, isBrief: isBrief) else { return false }
        try await me.add(to: id) { room in
            guard room.transcript.shares[share.tallier] == nil else { return }
            do throws(RoomError) {
                try room.add(.share(share))
            } catch {
                throw RoomError(error.name, error.party, "\(me.name(of: node)): \(error.detail)")
            }
        }
        return true
    }

    /// A recovered host must not go back to an earlier state, so each one is uploaded.
    private func change(_ id: Bytes32, _ change: (inout HostedRoom) throws -> Void) async throws {
        try await me.add(to: id, change)
        try await me.tryUpload(RoomBook.log(of: id))
    }

    private func check(_ plan: RoomPlan, talliers: [NodeID]) throws(Failure) {
        if let flaw = plan.flaws.first { throw Failure(.usage, flaw.text, hint: "see `quloud room create --example`") }
        if let deadline = [plan.terms.joinUntil, plan.terms.answerUntil].compactMap(\.self).min(),
            deadline <= me.time.now.milliseconds
        {
            throw Failure(.usage, "a deadline of the room has passed", hint: "correct join_until and answer_until")
        }
        if plan.terms.isSealed, !talliers.isEmpty {
            throw Failure(.usage, "a room with sealed answers has no talliers", hint: "leave out --talliers")
        }
        guard plan.terms.isSealed || (1...RoomLimits.talliers).contains(talliers.count) else {
            throw Failure(
                .usage, "a room needs 1 to \(RoomLimits.talliers) talliers",
                hint: "add --talliers NAME...; all of them together could read the ballots, so name two or more")
        }
    }

    private func requireSpace(for name: String) async throws {
        let running = try await me.book.all().compactMap(\.transcript).filter { !$0.phase.isOver }
        if let same = running.first(where: { $0.terms.name.folded == name.folded }) {
            throw Failure(
                .failed, "you already host a room named \(name), which is \(same.phase.label)",
                hint:
                    "a definition cannot be changed; choose another name, or run `quloud room cancel \(Wording.argument(name))`"
            )
        }
        try RoomError.require(
            running.count < RoomLimits.rooms, .limitExceeded, .local, "a node hosts \(RoomLimits.rooms) rooms at a time"
        )
    }
}
