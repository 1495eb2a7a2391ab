import QuloudCore
import QuloudCrypto
import QuloudSharing

/// What a node's log of one room amounts to.
package struct RoomState: Sendable {
    package struct Plan: Sendable {
        package let key: Ed25519.KeyPair
        package let criteria: Salted<[Attribute]>
        package let questions: Salted<[RoomQuestion]>
    }

    struct Enrolled: Sendable {
        let secret: Scalar
        let chosen: [[Int]]
        let signed: Signed<Enrolment>
    }

    package private(set) var plan: Plan?
    package private(set) var transcript: Transcript?
    package private(set) var seen: SeenRoom?
    private(set) var tallying: (secret: Scalar, key: Signed<TallyKey>)?
    private(set) var decrypted: (closing: Bytes32, share: TallyShare)?
    private(set) var enrolments: [Enrolled] = []
    private(set) var questions: [RoomQuestion]?
    private(set) var draft: [RoomAnswer?] = []
    private(set) var ballot: (answers: [RoomAnswer], signed: Signed<Ballot>)?
    package private(set) var receipt: Signed<BallotReceipt>?

    init() {}

    /// For a room that a host has told of, and that is in no log.
    init(_ seen: SeenRoom) { self.seen = seen }

    /// The host's whole transcript, or as much as others know of it; nil before the first entry.
    package var known: Transcript? { transcript ?? seen?.founding }
    package var phase: RoomPhase { transcript?.phase ?? seen?.phase ?? .draft }
    var isHosted: Bool { transcript != nil }

    /// The enrolment that the host holds.
    var enrolled: Enrolled? { enrolments.last { $0.signed.value.digest == seen?.view.enrolment } }

    /// Records were checked before they were logged.
    mutating func apply(_ entry: RoomEntry) throws {
        switch entry {
        case .plan(let seed, let criteria, let questions):
            plan = Plan(
                key: try Ed25519.KeyPair(seed: SecretBytes(copying: seed.bytes)), criteria: criteria,
                questions: questions)
        case .record(let record): if transcript == nil { try transcript.add(record) } else { transcript?.apply(record) }
        case .seen(let view): seen = try SeenRoom(view)
        case .agreed(let secret, let key): tallying = (try Scalar(canonical: secret.bytes), key)
        case .decrypted(let closing, let share): decrypted = decrypted ?? (closing, share)
        case .enrolled(let secret, let chosen, let signed):
            enrolments.append(Enrolled(secret: try Scalar(canonical: secret.bytes), chosen: chosen, signed: signed))
        case .matched(let questions): self.questions = questions.value
        case .draft(let answers): draft = answers
        case .ballot(let answers, let signed): ballot = (answers, signed)
        case .receipt(let receipt): self.receipt = receipt
        }
    }
}

extension [RoomState] {
    /// The room that a name, or the beginning of an id, means; nil if there is none. An organiser's newest room of a name
    /// hides its earlier ones.
    /// - Parameter prefersRunning: for a step that a room which is over cannot take.
    package func room(called text: String, prefersRunning: Bool = true) throws(Failure) -> RoomState? {
        var newest: [Bytes32: (state: RoomState, known: Transcript)] = [:]
        for state in self {
            guard let known = state.known else { continue }
            // An organiser could name a room after the id of another one.
            if text.count >= 8, known.id.hex.hasPrefix(text.lowercased()) { return state }
            let organiser = known.proposal.organiser.signingKey
            guard known.terms.name.folded == text.folded,
                newest[organiser].map({ $0.known.proposal.createdAt < known.proposal.createdAt }) ?? true
            else { continue }
            newest[organiser] = (state, known)
        }
        let running = newest.values.filter { prefersRunning && !$0.state.phase.isOver }
        let found = running.isEmpty ? [(state: RoomState, known: Transcript)](newest.values) : running
        guard found.count <= 1 else {
            let rooms = found.map { "\($0.known.id.hex.prefix(12)) of \($0.known.proposal.organiser.name)" }
            throw Failure(
                .usage, "several rooms are named \(text): \(rooms.sorted().joined(separator: ", "))",
                hint: "give the room's id instead of its name; `quloud room list` shows who hosts each")
        }
        return found.first?.state
    }
}

extension SecretBytes {
    /// For an entry of a log, which is sealed as a whole.
    var logged: Blob { Blob(withUnsafeBytes { Array($0) }) }
}
