import QuloudCore
import QuloudCrypto
import QuloudSharing
import Testing

@testable import QuloudRooms

/// Ada's room `heating` for those in the north who heat with gas or oil, with the commands of its members.
struct Survey: Sendable {
    static let north = [Attribute("region", ["north"])]
    static let (yes, no) = ([RoomAnswer([0]), RoomAnswer([0, 1])], [RoomAnswer([1]), RoomAnswer([1])])
    /// Of `yes` and `no`.
    static let counts = [[1, 1, 0], [1, 2]]

    static var plan: RoomPlan {
        var plan = RoomPlan()
        (plan.terms.name, plan.terms.profile, plan.terms.minimum) = ("heating", "household", 2)
        (plan.terms.schema, plan.terms.filter) = ([Attribute("heating", ["gas", "oil", "wood"])], north)
        plan.criteria = [Attribute("heating", ["gas", "oil"])]
        plan.questions = [
            RoomQuestion("switch", "Will you switch?", .single, ["yes", "no", "undecided"]),
            RoomQuestion("obstacles", "What holds you back?", .multiple, ["cost", "noise"]),
        ]
        return plan
    }

    let village: Village
    let id: Bytes32

    /// Once the room is open, Mia, Noa and Eve have joined. Once it is closed, Mia and Noa have answered.
    static func with(
        _ phase: RoomPhase, plan edit: (inout RoomPlan, Village) -> Void = { _, _ in },
        _ body: (Survey, Village) async throws -> Void
    ) async throws {
        try await Village.with { village in
            var plan = plan
            edit(&plan, village)
            let talliers = plan.terms.isSealed ? [] : [village.ben, village.carl]
            let id = try await Organiser(village[village.ada]).create(plan, talliers: talliers.map(\.id))
            let room = Survey(village: village, id: id)
            if phase >= .enrolling { for tallier in talliers { try await room.tally(tallier) } }
            if phase >= .open {
                for member in [village.mia, village.noa, village.eve] { try await room.join(member) }
                try await room.organiser.open(id)
            }
            if phase >= .closed {
                try await room.answer(village.mia, yes)
                try await room.answer(village.noa, no)
                try await room.organiser.close(id)
            }
            if phase >= .counted { try await room.organiser.count(id) }
            try await body(room, village)
        }
    }

    var organiser: Organiser { Organiser(village[village.ada]) }
    var log: String { RoomBook.log(of: id) }
    var transcript: Transcript { get async throws { try await village[village.ada].hosted(id).transcript } }
    var plan: RoomState.Plan { get async throws { try await village[village.ada].hosted(id).plan } }

    var records: [RoomRecord] {
        get throws {
            try (village.ada.logs.value[log] ?? []).compactMap {
                if case .record(let record) = try RoomEntry(encoded: $0) { record } else { nil }
            }
        }
    }

    func state(_ member: Member) async throws -> RoomState {
        if let own = try await village[member].book.state(of: id) { return own }
        return try await RoomFinder(village[member]).room(called: id.hex, isNew: true)
    }

    func tally(_ member: Member) async throws { _ = try await Tallier(village[member]).agree(to: state(member)) }

    func join(_ member: Member, heating: String = "gas", region: String = "north") async throws {
        _ = try await Profiles(village[member]).set(
            "household", [Attribute("heating", [heating])], declared: [Attribute("region", [region])], unset: [])
        _ = try await Respondent(village[member]).join(state(member), profile: nil)
    }

    @discardableResult
    func match(_ member: Member) async throws -> RoomState {
        let respondent = Respondent(village[member])
        return try await respondent.match(respondent.consider(state(member)))
    }

    func answer(_ member: Member, _ answers: [RoomAnswer]) async throws {
        _ = try await Respondent(village[member]).send(answers, in: match(member))
    }

    func result(_ member: Member) async throws -> [[Int]] {
        try await Respondent(village[member]).result(of: state(member)).counts()
    }

    // MARK: Cheating

    /// Why the host refuses a step that no honest node would send; nil if it takes it.
    func send(_ step: RoomStep, from member: Member) async -> RoomError.Name? {
        let answer = await StepRouter(village[village.ada]).answer(step, from: member.card, at: member.id)
        return if case .refused(let error) = answer { error.name } else { nil }
    }

    func enrolment(of member: Member, _ chosen: [[Int]] = [[0]], version: Int = 1) async throws -> Enrolment {
        try await transcript.enrolment(
            of: member.card, at: member.id, declaring: Self.north, chosen: chosen, version: version,
            secret: Scalar(from: seed(9), 0), seed: SecretBytes(random: 32))
    }

    func ballot(of member: Member, _ answers: [RoomAnswer]) async throws -> Ballot {
        try await transcript.ballot(
            of: member.card.signingKey, answers, to: plan.questions.value, seed: SecretBytes(random: 32))
    }

    func send(_ enrolment: Enrolment, from member: Member) async -> RoomError.Name? {
        await send(.join(room: id, Signed(enrolment, by: member.keys), pin: nil), from: member)
    }

    func send(_ ballot: Ballot, from member: Member) async -> RoomError.Name? {
        await send(.ballot(room: id, Signed(ballot, by: member.keys)), from: member)
    }

    /// The host replaces its transcript, and signs each change of state again.
    func rewrite(_ records: [RoomRecord]) async throws {
        let key = try await plan.key
        var (head, entries) = (Bytes32(), Array((village.ada.logs.value[log] ?? []).prefix(1)))
        for var record in records {
            if case .phase(let old) = record {
                record = .phase(Signed(PhaseStatement(room: id, phase: old.value.phase, head: head), by: key))
            }
            head = record.head(after: head)
            entries.append(RoomEntry.record(record).encoded)
        }
        village.ada.logs.change { $0[log] = entries }
        village.ada.restart()
    }
}

extension RoomRecord {
    var kind: String { RoomEntry.record(self).kind }

    func isBallot(of member: Member) -> Bool {
        if case .ballot(let ballot) = self { ballot.value.card == member.card.signingKey } else { false }
    }
}

/// What `quloud room verify` makes of these records.
func verified(_ records: [RoomRecord]) throws -> Transcript {
    try RoomProof.transcript(
        in: Array((RoomProof.heading + "\n" + records.map { RoomProof.line(of: $0) }.joined()).utf8))
}
