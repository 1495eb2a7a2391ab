import QuloudCore
import QuloudCrypto
import QuloudSharing

/// What a room's records amount to. The host, the talliers and an offline check all follow these same rules.
package struct Transcript: Sendable {
    /// One enrolled card.
    package struct Seat: Sendable {
        let member: NodeID
        package let name: String
        let enrolment: Bytes32
        let version: Int
        /// How many profiles the card has handed in.
        let enrolments: Int
        let key: Bytes32
        /// Empty once it is no longer needed.
        var profile: [UInt8]
        package var isMatched = false
        package var ballot: Bytes32?
    }

    package let id: Bytes32
    package let proposal: RoomProposal
    package private(set) var head: Bytes32
    /// The records up to the beginning of enrolment.
    package private(set) var founding: [RoomRecord]
    package private(set) var statements: [RoomPhase: Signed<PhaseStatement>] = [:]
    package private(set) var phase = RoomPhase.draft
    package private(set) var tallyKeys: [NodeID: TallyKey] = [:]
    package private(set) var criteria: Salted<[Attribute]>?
    package private(set) var questions: Salted<[RoomQuestion]>?
    /// By the signing keys of cards.
    package private(set) var seats: [Bytes32: Seat] = [:]
    package private(set) var ballots = 0
    /// The sum of all ballots, for each option of each question.
    package private(set) var totals: [ElGamal.Ciphertext] = []
    private(set) var shares: [NodeID: [Element]] = [:]

    package init(_ signed: Signed<RoomProposal>) throws(RoomError) {
        (proposal, id, founding) = (signed.value, signed.value.digest, [.proposal(signed)])
        head = founding[0].head(after: Bytes32())
        try RoomError.require(
            signed.isSigned(by: proposal.organiser.signingKey), .signatureInvalid, .host,
            "the definition is not signed with the organiser's card")
        if let flaw = terms.flaws.first { throw RoomError(.limitExceeded, .host, "in the definition, \(flaw.text)") }
        let talliers = proposal.talliers
        try RoomError.require(
            Set(talliers).count == talliers.count && talliers.count <= RoomLimits.talliers
                && talliers.isEmpty == terms.isSealed, .limitExceeded, .host, "the definition's talliers are invalid")
    }

    package init(checking records: [RoomRecord]) throws(RoomError) {
        var transcript: Transcript?
        for record in records { try transcript.add(record) }
        guard let transcript else { throw RoomError(.definitionChanged, .host, "the definition is missing") }
        self = transcript
    }

    package var terms: RoomTerms { proposal.terms }
    /// Covers the proposal and the talliers' keys; nil for a draft. Respondents bind all that they send to it.
    package var definition: Bytes32? { statements[.enrolling]?.value.head }
    package var closing: Bytes32? { statements[.closed]?.value.digest }

    package var tallyKey: Element {
        tallyKeys.values.compactMap { Element(validating: $0.key.bytes) }.reduce(.identity, +)
    }

    /// The statement that takes the room to `phase`, after the records so far.
    package func entering(_ phase: RoomPhase, by key: Ed25519.KeyPair) -> RoomRecord {
        .phase(Signed(PhaseStatement(room: id, phase: phase, head: head), by: key))
    }

    package mutating func add(_ record: RoomRecord) throws(RoomError) {
        try check(record)
        apply(record)
    }

    /// For a record that has passed `check`.
    mutating func apply(_ record: RoomRecord) {
        head = record.head(after: head)
        switch record {
        case .proposal: break
        case .tallyKey(let key):
            tallyKeys[key.value.node] = key.value
            founding.append(record)
        case .phase(let statement):
            phase = statement.value.phase
            statements[phase] = statement
            if phase == .enrolling { founding.append(record) }
            if phase >= .closed { for card in Array(seats.keys) { seats[card]?.profile = [] } }
        case .enrolment(let signed):
            let (enrolment, card) = (signed.value, signed.value.card)
            seats[card.signingKey] = Seat(
                member: enrolment.member, name: card.name, enrolment: enrolment.digest, version: enrolment.version,
                enrolments: (seats[card.signingKey]?.enrolments ?? 0) + 1, key: enrolment.key,
                profile: enrolment.profile.bytes)
        case .reveal(let criteria, let questions):
            (self.criteria, self.questions) = (criteria, questions)
            totals = terms.isSealed ? [] : Array(repeating: .zero, count: Choices(questions: questions.value).count)
        case .match(let match):
            seats[match.value.card]?.isMatched = true
            seats[match.value.card]?.profile = []
        case .ballot(let ballot):
            seats[ballot.value.card]?.ballot = ballot.value.digest
            ballots += 1
            guard !terms.isSealed, let questions else { break }
            let bits = Choices(questions: questions.value).ciphertexts(in: ballot.value.content.bytes)
            totals = zip(totals, bits).map { $0 + $1 }
        case .share(let share): shares[share.tallier] = share.shares
        }
    }

    /// The sum of a profile's ciphertexts for the values that the criteria exclude. It holds 0 if the profile fits.
    package func excluded(of profile: [UInt8], by criteria: [Attribute]) -> ElGamal.Ciphertext {
        let isExcluded = terms.schema.flatMap { attribute in
            let allowed = criteria.values(of: attribute.name) ?? attribute.values
            return attribute.values.map { allowed.position(of: $0) == nil }
        }
        return zip(Choices(schema: terms.schema).ciphertexts(in: profile), isExcluded).filter(\.1)
            .reduce(.zero) { $0 + $1.0 }
    }

    /// How often each option of each question was chosen, once all talliers have decrypted.
    package func counts() throws(RoomError) -> [[Int]] {
        let plain = totals.indices.map { index in shares.values.reduce(totals[index].beta) { $0 - $1[index] } }
        guard !terms.isSealed, let questions, var rest = ElGamal.numbers(of: plain, max: ballots)?[...] else {
            throw RoomError(.decryptionInvalid, .tallier, "the decrypted totals are not counts")
        }
        return questions.value.map { question in
            defer { rest = rest.dropFirst(question.options.count) }
            return Array(rest.prefix(question.options.count))
        }
    }
}

extension Transcript? {
    /// Checks and takes the next record, of which the first must be the proposal.
    package mutating func add(_ record: RoomRecord) throws(RoomError) {
        if self != nil { return try self?.add(record) ?? () }
        guard case .proposal(let proposal) = record else {
            throw RoomError(.definitionChanged, .host, "the transcript does not begin with a definition")
        }
        self = try Transcript(proposal)
    }
}
