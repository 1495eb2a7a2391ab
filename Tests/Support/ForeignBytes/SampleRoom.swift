import QuloudCore
import QuloudCrypto
import QuloudRooms
import QuloudSharing

/// A small counted room that is the same each time: one tallier, one respondent and one question.
package struct SampleRoom: Sendable {
    package let tallierSecret = Scalar(from: seed(10), 0)
    package let profileSecret = Scalar(from: seed(11), 0)
    package let criteria = Salted([Attribute("heating", ["gas"])], salt: SHA256.hash([1]))
    package let questions = Salted([RoomQuestion("switch", "Switch?", .single, ["yes", "no"])], salt: SHA256.hash([2]))

    package let tallyKey: Signed<TallyKey>
    package let enrolment: Signed<Enrolment>
    package let match: Signed<Match>
    package let ballot: Signed<Ballot>
    package let receipt: Signed<BallotReceipt>
    package let share: TallyShare
    package let host: Signed<HostClaim>
    package let transcript: Transcript
    package let records: [RoomRecord]

    package static func seed(_ number: UInt8) -> SecretBytes {
        SecretBytes(copying: [UInt8](repeating: number, count: 32))
    }

    package static func shared() throws -> SampleRoom { try made.get() }
    private static let made = Result { try SampleRoom() }

    private init() throws {
        let seed = Self.seed
        let (ada, ben) = (try OwnerKeys(root: seed(1)).contact, try OwnerKeys(root: seed(2)).contact)
        let (mia, key) = (try OwnerKeys(root: seed(3)).contact, try Ed25519.KeyPair(seed: seed(4)))
        let (nodes, card) = (try [5, 6, 7].map { try NodeKeys(secret: seed($0)) }, mia.card(of: "mia").card)
        var terms = RoomTerms()
        (terms.name, terms.profile, terms.minimum) = ("heating", "household", 1)
        terms.schema = [Attribute("heating", ["gas", "oil"])]
        let proposal = try RoomProposal(
            encoded: [1]
                + Self.joined(
                    ada.card(of: "ada").card, ForeignKeys.now, terms, criteria.commitment, questions.commitment,
                    [nodes[1].id], key.publicKey))
        var records = [RoomRecord.proposal(Signed(proposal, by: ada))]
        var room = try Transcript(checking: records)
        func add(_ record: RoomRecord) throws {
            try room.add(record)
            records.append(record)
        }
        let hedge = [UInt8](repeating: 12, count: 32)

        tallyKey = Signed(
            try TallyKey(
                room: room.id, node: nodes[1].id, card: ben.card(of: "ben").card, secret: tallierSecret, hedge: hedge),
            by: nodes[1])
        try add(.tallyKey(tallyKey))
        try add(room.entering(.enrolling, by: key))
        enrolment = Signed(
            room.enrolment(
                of: card, at: nodes[2].id, declaring: [], chosen: [[0]], version: 1, secret: profileSecret,
                seed: seed(13)), by: mia)
        try add(.enrolment(enrolment))
        try add(room.entering(.open, by: key))
        try add(.reveal(criteria: criteria, questions: questions))
        match = Signed(room.match(of: enrolment.value, criteria.value, secret: profileSecret, seed: seed(14)), by: mia)
        try add(.match(match))
        ballot = Signed(
            try room.ballot(of: card.signingKey, [RoomAnswer([1])], to: questions.value, seed: seed(15)), by: mia)
        try add(.ballot(ballot))
        try add(room.entering(.closed, by: key))
        share = TallyShare(
            of: room.totals, closing: room.closing ?? Bytes32(), by: tallyKey.value, secret: tallierSecret, hedge: hedge
        )
        try add(.share(share))
        try add(room.entering(.counted, by: key))

        receipt = Signed(
            try BallotReceipt(encoded: Self.joined(room.id, card.signingKey, ballot.value.digest)), by: key)
        host = Signed(try HostClaim(encoded: Self.joined(room.id, nodes[0].id)), by: key)
        (transcript, self.records) = (room, records)
    }

    package var proof: String { RoomProof.heading + "\n" + records.map { RoomProof.line(of: $0) }.joined() }

    func view() throws -> RoomView {
        try RoomView(
            encoded: Self.joined(
                transcript.founding, transcript.statements[.open], host, [criteria], [enrolment.value.digest]))
    }

    /// For values whose initialisers are not visible outside their module.
    static func joined(_ values: any WireValue...) -> [UInt8] { values.flatMap { $0.encoded } }
}
