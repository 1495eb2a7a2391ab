import QuloudCore
import QuloudCrypto
import QuloudSharing

/// Joins a room and answers it. Each message is logged before it is sent, so that a repeat sends the same one.
package struct Respondent: Sendable {
    private let me: Participant
    private var finder: RoomFinder { RoomFinder(me) }

    package init(_ me: Participant) { self.me = me }

    /// Hands in the profile. A changed one replaces the earlier one while enrolment lasts.
    package func join(_ found: RoomState, profile name: String?) async throws -> RoomState {
        var room = try await finder.refresh(found).current()
        let (id, terms) = (room.founding.id, room.founding.terms)
        try room.phase.require(.enrolling, "join", in: terms.name)
        try requireSameCard(found)
        let profile = try await Profiles(me).newest(name ?? terms.profile, for: terms)
        if let unmet = terms.filter.unmet(by: profile.declared) {
            throw RoomError(
                .notCandidate, .local,
                "the room admits members whose public \(unmet.name) is \(unmet.values.joined(separator: " or ")); "
                    + "you declare yours with `quloud profile set \(Wording.argument(profile.name)) --public \(Wording.argument(unmet.name))=VALUE`"
            )
        }
        let declared = terms.filter.map { Attribute($0.name, profile.declared.values(of: $0.name) ?? []) }
        let chosen = try profile.choices(in: terms.schema)
        room = try await finder.note(room.view, of: id, at: room.host).current()
        let state = try await me.book.change(id) { state in
            let last = state.enrolments.last
            if let last, last.chosen == chosen, last.signed.value.declared == declared,
                last.signed.value.member == me.node.id, last.signed.value.card.signingKey == me.card.signingKey
            {
                return []
            }
            let secret = Scalar.random()
            let enrolment = room.founding.enrolment(
                of: me.card, at: me.node.id, declaring: declared, chosen: chosen,
                version: max(profile.version, (last?.signed.value.version ?? 0) + 1), secret: secret,
                seed: SecretBytes(random: 32))
            return [.enrolled(secret: secret.secret.logged, chosen: chosen, Signed(enrolment, by: me.keys))]
        }
        guard let enrolment = state.enrolments.last?.signed, enrolment.value.digest != room.view.enrolment else {
            return state
        }
        let pin = terms.needsPIN ? try await PINRespondent(me).respond(in: room) : nil
        try await me.tryUpload(RoomBook.log(of: id))
        return try await finder.note(finder.ask(room, .join(room: id, enrolment, pin: pin)), of: id, at: room.host)
    }

    /// Throws unless the profile meets the criteria. The host learns nothing: this is the same request for everybody.
    package func consider(_ found: RoomState) async throws -> RoomState {
        if found.ballot != nil { return found }
        let state = try await finder.refresh(found)
        _ = try fitting(state)
        return state
    }

    /// Shows the host that the profile fits, and so gets the questions.
    package func match(_ state: RoomState) async throws -> RoomState {
        if state.ballot != nil { return state }
        let (room, enrolled, criteria) = try fitting(state)
        // Also when the questions are known: a recovered host may have lost the match.
        let match = room.founding.match(
            of: enrolled.signed.value, criteria, secret: enrolled.secret, seed: SecretBytes(random: 32))
        let questions: Salted<[RoomQuestion]> = try await finder.ask(
            room, .match(room: room.founding.id, Signed(match, by: me.keys)))
        try room.founding.require(questions)
        return try await me.book.change(room.founding.id) { $0.questions == nil ? [.matched(questions)] : [] }
    }

    package func saveDraft(_ answers: [RoomAnswer?], in state: RoomState) async throws -> RoomState {
        try await me.book.change(state.current().founding.id) { state in
            try RoomError.require(state.ballot == nil, .alreadyAnswered, .local, "you have already answered")
            try check(answers, state)
            return state.draft == answers ? [] : [.draft(answers)]
        }
    }

    /// Sends the answers, or again those that were sent before. They are final from then on.
    package func send(_ answers: [RoomAnswer], in found: RoomState) async throws -> RoomState {
        if let sent = found.ballot?.answers {
            try RoomError.require(sent == answers, .alreadyAnswered, .local, "you have already sent other answers")
        } else {
            // They are kept even if the host is away.
            _ = try await saveDraft(answers, in: found)
        }
        var state: RoomState
        do {
            state = try await finder.refresh(found)
        } catch let error as RoomError {
            guard error.name == .hostAway, found.receipt != nil else { throw error }
            return found
        }
        let room = try state.current()
        if state.receipt != nil, room.phase != .open { return state }
        if state.ballot == nil { try room.phase.require(.open, "answer", in: room.founding.terms.name) }
        state = try await me.book.change(room.founding.id) { state in
            guard state.ballot == nil, let questions = state.questions else { return [] }
            let ballot = try room.founding.ballot(
                of: me.card.signingKey, answers, to: questions, seed: SecretBytes(random: 32))
            return [.ballot(answers, Signed(ballot, by: me.keys))]
        }
        guard let ballot = state.ballot, ballot.answers == answers else {
            throw RoomError(.alreadyAnswered, .local, "you have already sent other answers")
        }
        return try await deliver(ballot.signed, to: room, state)
    }

    /// The host's transcript after the count, checked from its beginning and against this node's receipt.
    package func result(of found: RoomState) async throws -> Transcript {
        let state = try await finder.refresh(found)
        let room = try state.current()
        try room.phase.require(.counted, "show the result", in: room.founding.terms.name)
        let transcript = try await finder.transcript(of: room.founding.id, at: room.host, until: .counted)
        try RoomError.require(
            transcript.definition == room.founding.definition, .definitionChanged, .host,
            "the transcript has another definition than the one that this node has seen")
        if let receipt = state.receipt { try transcript.require(receipt) }
        return transcript
    }

    private func deliver(_ ballot: Signed<Ballot>, to room: SeenRoom, _ state: RoomState) async throws -> RoomState {
        let (id, step) = (room.founding.id, RoomStep.ballot(room: room.founding.id, ballot))
        let receipt: Signed<BallotReceipt>
        do {
            receipt = try await finder.ask(room, step)
        } catch let error as RoomError {
            // A host that was recovered from its holders may have lost the newest records.
            guard error.name == .notMatched else { throw error }
            var unsent = RoomState(room)
            for entry in state.enrolments {
                try unsent.apply(.enrolled(secret: entry.secret.secret.logged, chosen: entry.chosen, entry.signed))
            }
            _ = try await match(unsent)
            receipt = try await finder.ask(room, step)
        }
        try RoomError.require(
            receipt.isSigned(by: room.founding.proposal.key)
                && receipt.value == BallotReceipt(room: id, card: ballot.value.card, ballot: ballot.value.digest),
            .signatureInvalid, .host, "the host's receipt is not for this ballot")
        let answered = try await me.book.change(id) { $0.receipt == nil ? [.receipt(receipt)] : [] }
        try await me.tryUpload(RoomBook.log(of: id))
        return answered
    }

    /// A seat belongs to a card, and a new recovery phrase makes a new card.
    private func requireSameCard(_ state: RoomState) throws(RoomError) {
        try RoomError.require(
            state.enrolments.first.map { $0.signed.value.card.signingKey == me.card.signingKey } ?? true, .notCandidate,
            .local, "you joined before `quloud key rotate --root` replaced your card, so you cannot go on in this room")
    }

    private func fitting(_ state: RoomState) throws(RoomError) -> (SeenRoom, RoomState.Enrolled, [Attribute]) {
        try requireSameCard(state)
        let room = try state.current()
        try room.phase.require(.open, "answer", in: room.founding.terms.name)
        guard let enrolled = state.enrolled else {
            throw RoomError(.notMatched, .local, "you did not join the room before it opened")
        }
        guard let criteria = room.view.criteria?.value else {
            throw RoomError(.criteriaChanged, .host, "the room is open, but its host does not reveal the criteria")
        }
        try RoomError.require(
            room.founding.fits(enrolled.signed.value, criteria, secret: enrolled.secret), .notMatched, .local,
            "your profile does not meet the criteria; the organiser cannot tell this from declining")
        return (room, enrolled, criteria)
    }

    private func check(_ answers: [RoomAnswer?], _ state: RoomState) throws(Failure) {
        guard let questions = state.questions, questions.count == answers.count,
            zip(questions, answers).allSatisfy({ question, answer in answer.flatMap(question.complaint) == nil })
        else { throw Failure(.usage, "the answers do not fit the questions", hint: "run `quloud room answer` again") }
    }
}
