import QuloudCore
import QuloudCrypto
import QuloudRooms
import QuloudSharing

/// A room with two talliers, whose records pass the product's own checks.
struct SyntheticRoom {
    struct Member {
        let keys: ContactKeys
        let card: ContactCard
        let node: NodeKeys
        let secret = Scalar.random()

        init() throws {
            keys = try OwnerKeys(root: SecretBytes(random: 32)).contact
            (card, node) = (keys.card(of: "member").card, try NodeKeys(secret: SecretBytes(random: 32)))
        }
    }

    private(set) var transcript: Transcript
    private var proof = RoomProof.heading + "\n"
    private let key: Ed25519.KeyPair
    private let talliers: [Member]
    private let criteria: Salted<[Attribute]>
    private let questions: Salted<[RoomQuestion]>

    /// It is enrolling. Each attribute has four values, and each question five options.
    init(attributes: Int, questions count: Int) throws {
        var terms = RoomTerms()
        (terms.name, terms.profile, terms.minimum) = ("bench", "bench", 1)
        terms.schema = (0..<attributes).map { Attribute("attribute\($0)", ["a", "b", "c", "d"]) }
        criteria = Salted(terms.schema.map { Attribute($0.name, ["a", "b"]) }, salt: RandomSource.bytes32())
        questions = Salted(
            (0..<count).map { RoomQuestion("question\($0)", "Which one?", .single, ["1", "2", "3", "4", "5"]) },
            salt: RandomSource.bytes32())
        (key, talliers) = (try Ed25519.KeyPair(seed: SecretBytes(random: 32)), [try Member(), try Member()])
        let organiser = try Member()
        // Outside its module, a proposal can only be read from its encoding.
        let fields: [any WireValue] = [
            organiser.card, Timestamp(milliseconds: 0), terms, criteria.commitment, questions.commitment,
            talliers.map(\.node.id), key.publicKey,
        ]
        let proposal = try RoomProposal(encoded: [1] + fields.flatMap { $0.encoded })
        transcript = try Transcript(Signed(proposal, by: organiser.keys))
        proof += RoomProof.line(of: transcript.founding[0])
        for tallier in talliers {
            let part = try TallyKey(
                room: transcript.id, node: tallier.node.id, card: tallier.card, secret: tallier.secret,
                hedge: RandomSource.bytes(32))
            try add(.tallyKey(Signed(part, by: tallier.node)))
        }
        try add(transcript.entering(.enrolling, by: key))
    }

    /// The proof of a counted room with ten questions, and profiles of eight values.
    static func proof(ballots: Int) throws -> String {
        var room = try SyntheticRoom(attributes: 2, questions: 10)
        let members = try (0..<ballots).map { _ in try Member() }
        let enrolments = members.map(room.enrolment)
        for enrolment in enrolments { try room.add(.enrolment(enrolment)) }
        try room.open()
        for (number, member) in members.enumerated() {
            try room.add(.match(room.match(of: enrolments[number].value, by: member)))
            try room.add(.ballot(room.ballot(of: member, choosing: number % 4)))
        }
        try room.count()
        return room.proof
    }

    mutating func add(_ record: RoomRecord) throws {
        try transcript.add(record)
        proof += RoomProof.line(of: record)
    }

    mutating func open() throws {
        try add(transcript.entering(.open, by: key))
        try add(.reveal(criteria: criteria, questions: questions))
    }

    func enrolment(of member: Member) -> Signed<Enrolment> {
        let enrolment = transcript.enrolment(
            of: member.card, at: member.node.id, declaring: [], chosen: transcript.terms.schema.map { _ in [0] },
            version: 1, secret: member.secret, seed: SecretBytes(random: 32))
        return Signed(enrolment, by: member.keys)
    }

    func match(of enrolment: Enrolment, by member: Member) -> Signed<Match> {
        let match = transcript.match(
            of: enrolment, criteria.value, secret: member.secret, seed: SecretBytes(random: 32))
        return Signed(match, by: member.keys)
    }

    func ballot(of member: Member, choosing option: Int) throws -> Signed<Ballot> {
        let ballot = try transcript.ballot(
            of: member.card.signingKey, questions.value.map { _ in RoomAnswer([option]) }, to: questions.value,
            seed: SecretBytes(random: 32))
        return Signed(ballot, by: member.keys)
    }

    private mutating func count() throws {
        try add(transcript.entering(.closed, by: key))
        for tallier in talliers {
            guard let closing = transcript.closing, let part = transcript.tallyKeys[tallier.node.id] else { continue }
            let share = TallyShare(
                of: transcript.totals, closing: closing, by: part, secret: tallier.secret,
                hedge: RandomSource.bytes(32))
            try add(.share(share))
        }
        try add(transcript.entering(.counted, by: key))
    }
}
