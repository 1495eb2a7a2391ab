import QuloudCore
import QuloudCrypto
import QuloudSharing

extension Transcript {
    /// Throws unless this record may come next.
    package func check(_ record: RoomRecord) throws(RoomError) {
        switch record {
        case .proposal: throw RoomError(.definitionChanged, .host, "the transcript has a second definition")
        case .tallyKey(let key): try check(key)
        case .phase(let statement): try check(statement)
        case .enrolment(let enrolment): try check(enrolment)
        case .reveal(let criteria, let questions):
            try require(.open, "reveal the criteria")
            try RoomError.require(self.criteria == nil, .criteriaChanged, .host, "the criteria are revealed twice")
            try require(criteria)
            try require(questions)
        case .match(let match): try check(match)
        case .ballot(let ballot): try check(ballot)
        case .share(let share):
            try require(.closed, "decrypt")
            guard let key = tallyKeys[share.tallier], let closing, shares[share.tallier] == nil,
                share.holds(for: totals, closing: closing, by: key)
            else { throw RoomError(.decryptionInvalid, .tallier, "a tallier's partial decryption has a false proof") }
        }
    }

    func require(_ wanted: RoomPhase, _ action: String) throws(RoomError) {
        try phase.require(wanted, action, in: terms.name)
    }

    func require(_ criteria: Salted<[Attribute]>) throws(RoomError) {
        try RoomError.require(
            criteria.commitment == proposal.criteria && terms.flaws(of: criteria.value).isEmpty, .criteriaChanged,
            .host, "the criteria are not those that the definition commits to")
    }

    func require(_ questions: Salted<[RoomQuestion]>) throws(RoomError) {
        try RoomError.require(
            questions.commitment == proposal.questions && terms.flaws(of: questions.value).isEmpty, .definitionChanged,
            .host, "the questions are not those that the definition commits to")
    }

    /// Throws unless the ballot that the host promised to count is here.
    package func require(_ receipt: Signed<BallotReceipt>) throws(RoomError) {
        try RoomError.require(
            receipt.value.room == id && receipt.isSigned(by: proposal.key), .signatureInvalid, .nobody,
            "the receipt is not from this room")
        try RoomError.require(
            seats[receipt.value.card]?.ballot == receipt.value.ballot, .ballotMissing, .host,
            "the host signed a receipt for a ballot that it did not count")
    }

    /// Throws unless this card may join through this member, whatever its profile is.
    func requireSeat(for card: Bytes32, of member: NodeID) throws(RoomError) {
        try require(.enrolling, "join")
        try RoomError.require(
            !seats.contains { $0.value.member == member && $0.key != card }, .alreadyConnected, .respondent,
            "this member has already joined with another card")
        try RoomError.require(
            seats[card].map { $0.enrolments < RoomLimits.enrolments } ?? (seats.count < RoomLimits.respondents),
            .limitExceeded, .nobody,
            "a room takes \(RoomLimits.respondents) respondents, and \(RoomLimits.enrolments) profiles from each")
    }

    private func check(_ signed: Signed<TallyKey>) throws(RoomError) {
        let key = signed.value
        try require(.draft, "add a tallier's key")
        try RoomError.require(
            key.room == id && proposal.talliers.contains(key.node) && tallyKeys[key.node] == nil, .definitionChanged,
            .tallier, "the key is not that of a tallier whom the definition still needs")
        try RoomError.require(
            signed.isSigned(by: key.node.value) && key.isPossessed, .signatureInvalid, .tallier,
            "a tallier's key has a false signature or proof")
    }

    private func check(_ signed: Signed<PhaseStatement>) throws(RoomError) {
        let next = signed.value.phase
        try RoomError.require(
            signed.value.room == id && signed.isSigned(by: proposal.key), .signatureInvalid, .host,
            "a change of state is not signed with the room's key")
        try RoomError.require(
            phase.leads(to: next), .wrongState, .host,
            "room \(terms.name) is \(phase.label), and cannot be \(next.label)")
        if signed.value.head != head {
            let name: RoomError.Name = next == .closed ? .ballotMissing : .definitionChanged
            throw RoomError(
                name, .host, "the records are not those that the host signed when the room was \(next.label)")
        }
        let talliers = proposal.talliers.count
        switch next {
        case .enrolling:
            try RoomError.require(tallyKeys.count == talliers, .wrongState, .host, "a tallier has not agreed")
        case .counted:
            try RoomError.require(shares.count == talliers, .wrongState, .host, "a tallier has not decrypted")
        case .closed:
            try RoomError.require(
                ballots >= terms.minimum, .tooFewAnswers, .nobody,
                "room \(terms.name) has \(Wording.count(ballots, "answer")), and needs at least \(terms.minimum)")
        case .draft, .open, .cancelled: break
        }
    }

    private func check(_ signed: Signed<Enrolment>) throws(RoomError) {
        let (enrolment, card) = (signed.value, signed.value.card.signingKey)
        try requireSeat(for: card, of: enrolment.member)
        try require(signed, by: card, for: enrolment.definition, "profile")
        try RoomError.require(
            terms.filter.unmet(by: enrolment.declared) == nil && enrolment.declared.count == terms.filter.count
                && enrolment.declared.flaws(in: "").isEmpty,
            .notCandidate, .respondent, "the public attributes do not pass the room's filter")
        try RoomError.require(
            enrolment.version > seats[card]?.version ?? 0, .profileMalformed, .respondent,
            "the profile is not newer than the one that is enrolled")
        guard let key = try? Point(validating: enrolment.key),
            Choices(schema: terms.schema).verify(
                enrolment.profile.bytes, under: Element(key), context: enrolment.context)
        else {
            throw RoomError(.profileMalformed, .respondent, "a profile does not prove one value for each attribute")
        }
    }

    private func check(_ signed: Signed<Match>) throws(RoomError) {
        let match = signed.value
        try require(.open, "answer")
        try require(signed, by: match.card, for: match.definition, "match")
        guard let criteria, let seat = seats[match.card], !seat.isMatched, seat.enrolment == match.enrolment,
            let key = Element(validating: seat.key.bytes)
        else { throw RoomError(.notMatched, .respondent, "the match is not for an enrolled profile") }
        let sum = excluded(of: seat.profile, by: criteria.value)
        try RoomError.require(
            OneOfProof.verify(
                match.proof.bytes[...], of: [sum.isDecrypted(by: sum.beta, of: key)], context: match.context),
            .notMatched, .respondent, "a profile does not prove that it meets the criteria")
    }

    private func check(_ signed: Signed<Ballot>) throws(RoomError) {
        let ballot = signed.value
        try require(.open, "answer")
        try require(signed, by: ballot.card, for: ballot.definition, "ballot")
        guard let questions = questions?.value, let seat = seats[ballot.card], seat.isMatched else {
            throw RoomError(.notMatched, .respondent, "a ballot is from a card that has not matched")
        }
        try RoomError.require(seat.ballot == nil, .alreadyAnswered, .respondent, "this card has already answered")
        let isValid =
            terms.isSealed
            ? ballot.content.bytes.count == SealedAnswers.size(for: questions)
            : Choices(questions: questions).verify(ballot.content.bytes, under: tallyKey, context: ballot.context)
        try RoomError.require(isValid, .ballotMalformed, .respondent, "a ballot is not a valid answer to the questions")
    }

    private func require(_ signed: Signed<some Signable>, by card: Bytes32, for definition: Bytes32, _ kind: String)
        throws(RoomError)
    {
        try RoomError.require(
            signed.isSigned(by: card), .signatureInvalid, .nobody, "a \(kind) is not signed by its respondent")
        try RoomError.require(
            definition == self.definition, .definitionChanged, .host, "a \(kind) was made for another definition")
    }
}

extension RoomPhase {
    /// Follows "the room is".
    var label: String { self == .draft ? "still waiting for its talliers" : name }

    func require(_ wanted: RoomPhase, _ action: String, in room: String) throws(RoomError) {
        try RoomError.require(
            self == wanted, .wrongState, .nobody,
            "cannot \(action): room \(room) is \(label)" + (wanted == .draft ? "" : ", not \(wanted.name)"))
    }
}
