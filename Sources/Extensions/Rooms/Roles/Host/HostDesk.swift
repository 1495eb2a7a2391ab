import QuloudCore
import QuloudCrypto
import QuloudSharing

/// The host's answers to one card. Nothing is acknowledged before it is in the log.
struct HostDesk: Sendable {
    private let me: Participant
    private let card: Bytes32
    private let member: NodeID

    init(_ me: Participant, for card: ContactCard, at member: NodeID) {
        (self.me, self.card, self.member) = (me, card.signingKey, member)
    }

    func list() async throws -> [RoomView] {
        try await me.book.all().compactMap(HostedRoom.init).filter { !$0.transcript.phase.isOver }.map { room in
            var view = view(of: room)
            view.criteria = nil
            return view
        }
    }

    func view(of room: Bytes32) async throws -> RoomView { view(of: try await me.hosted(room)) }

    func take(_ key: Signed<TallyKey>) async throws -> RoomView {
        let room = try await me.add(to: key.value.room) { room in
            guard room.transcript.tallyKeys[key.value.node]?.key != key.value.key else { return }
            try room.add(.tallyKey(key))
            if room.transcript.tallyKeys.count == room.transcript.proposal.talliers.count { try room.enter(.enrolling) }
        }
        // Talliers and respondents refuse a host that goes back to the draft after a recovery.
        if room.transcript.phase == .enrolling { try await me.tryUpload(RoomBook.log(of: room.transcript.id)) }
        return view(of: room)
    }

    func challenge(in id: Bytes32, _ step: PINStep) async throws -> any WireValue {
        let transcript = try await connect(to: id).transcript
        try requireSeat(in: transcript)
        try RoomError.require(transcript.terms.needsPIN, .wrongState, .respondent, "the room has no PIN challenge")
        return try await PINHost(me, room: id, card: card, member: member).reply(to: step)
    }

    func take(_ signed: Signed<Enrolment>, in id: Bytes32, pin: Salted<[Int]>?) async throws -> RoomView {
        try await connect(to: id, as: signed.value.card.signingKey)
        try RoomError.require(
            signed.value.member == member, .signatureInvalid, .respondent, "the profile was made on another node")
        let room = try await me.add(to: id) { room in
            guard room.transcript.seats[card]?.enrolment != signed.value.digest else { return }
            try requireSeat(in: room.transcript)
            if room.transcript.terms.needsPIN { try PINHost(me, room: id, card: card, member: member).admit(pin) }
            try room.add(.enrolment(signed))
        }
        try await me.tryUpload(RoomBook.log(of: id))
        return view(of: room)
    }

    func take(_ match: Signed<Match>, in id: Bytes32) async throws -> Salted<[RoomQuestion]> {
        try await connect(to: id, as: match.value.card)
        return try await me.add(to: id) { room in
            guard room.transcript.seats[card]?.isMatched != true else { return }
            try require(before: room.transcript.terms.answerUntil, "answering")
            try room.add(.match(match))
        }.plan.questions
    }

    func take(_ ballot: Signed<Ballot>, in id: Bytes32) async throws -> Signed<BallotReceipt> {
        try await connect(to: id, as: ballot.value.card)
        let room = try await me.add(to: id) { room in
            guard room.transcript.seats[card]?.ballot != ballot.value.digest else { return }
            try require(before: room.transcript.terms.answerUntil, "answering")
            try room.add(.ballot(ballot))
        }
        try await requireUpload(of: id)
        return Signed(BallotReceipt(room: id, card: card, ballot: ballot.value.digest), by: room.plan.key)
    }

    /// For the organiser, the talliers, and those who matched: it has the questions.
    func transcript(of id: Bytes32, from start: Int) async throws -> TranscriptPage {
        let transcript = try await me.hosted(id).transcript
        let isTallier = transcript.tallyKeys.values.contains { $0.node == member || $0.card.signingKey == card }
        try RoomError.require(
            isTallier || member == me.node.id || transcript.seats[card]?.isMatched == true, .notMatched, .respondent,
            "only talliers, and respondents who matched, get the result from the host")
        if !isTallier || transcript.phase != .closed { try transcript.require(.counted, "get the result") }
        return try await me.book.page(of: id, from: start)
    }

    /// A receipt must hold even if this machine is lost right afterwards.
    private func requireUpload(of id: Bytes32) async throws {
        guard try await me.tryUpload(RoomBook.log(of: id)) else {
            throw RoomError(.hostAway, .local, RoomError.notUploaded)
        }
    }

    private func view(of room: HostedRoom) -> RoomView {
        let (transcript, seat) = (room.transcript, room.transcript.seats[card])
        return RoomView(
            founding: transcript.founding, latest: transcript.statements[transcript.phase],
            host: room.claim(of: me.node.id), criteria: seat == nil ? nil : transcript.criteria,
            enrolment: seat?.enrolment)
    }

    @discardableResult
    private func connect(to id: Bytes32, as author: Bytes32? = nil) async throws -> HostedRoom {
        let room = try await me.hosted(id)
        try RoomError.require(author ?? card == card, .signatureInvalid, .respondent, "the message is another card's")
        try me.memory.connections.connect(card, to: id, through: member, now: me.time.uptime)
        return room
    }

    private func requireSeat(in transcript: Transcript) throws(RoomError) {
        try transcript.requireSeat(for: card, of: member)
        try require(before: transcript.terms.joinUntil, "joining")
    }

    private func require(before deadline: Int?, _ action: String) throws(RoomError) {
        try RoomError.require(
            me.time.now.milliseconds < deadline ?? .max, .wrongState, .nobody, "the deadline for \(action) has passed")
    }
}
