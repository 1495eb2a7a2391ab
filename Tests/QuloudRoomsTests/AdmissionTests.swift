import QuloudCore
import QuloudCrypto
import QuloudSharing
import QuloudTestKit
import Testing

@testable import QuloudRooms

@Suite struct AdmissionTests {
    @Test func aWrongPublicAttributeIsRefusedOnBothSides() async throws {
        try await Survey.with(.enrolling) { room, village in
            #expect(try await refusal { try await room.join(village.eve, region: "south") } == .notCandidate)
            var enrolment = try await room.enrolment(of: village.eve)
            for declared in [[], [Attribute("region", ["south"])], [Attribute("region", ["north", "south"])]] {
                enrolment.declared = declared
                #expect(await room.send(enrolment, from: village.eve) == .notCandidate)
            }
        }
    }

    @Test func aCardHasOneConnectionUntilItsLeaseExpires() async throws {
        try await Survey.with(.enrolling) { room, village in
            try await room.join(village.mia)
            let moved = try await room.enrolment(of: village.laptop, version: 2)
            village.time.advance(by: .seconds(119))
            #expect(await room.send(moved, from: village.laptop) == .alreadyConnected)
            village.time.advance(by: .seconds(1))
            #expect(await room.send(moved, from: village.laptop) == nil)
            #expect(try await refusal { try await room.join(village.mia, heating: "oil") } == .alreadyConnected)
            #expect(try await room.transcript.seats.count == 1)
        }
    }

    @Test func aMemberJoinsWithOneCardAndOnlyItsOwn() async throws {
        try await Survey.with(.enrolling) { room, village in
            try await room.join(village.eve)
            let alias = try Member("alias", node: 6, owner: 9)
            #expect(await room.send(try await room.enrolment(of: alias), from: alias) == .alreadyConnected)
            let others = Signed(try await room.enrolment(of: village.mia), by: village.mia.keys)
            #expect(await room.send(.join(room: room.id, others, pin: nil), from: village.noa) == .signatureInvalid)
        }
    }

    @Test func deadlinesEndJoiningAndAnswering() async throws {
        try await Survey.with(.enrolling) { plan, village in
            let now = Int(village.time.now.milliseconds)
            (plan.terms.joinUntil, plan.terms.answerUntil) = (now + 1000, now + 2000)
        } _: { room, village in
            for member in [village.mia, village.noa] { try await room.join(member) }
            village.time.advance(by: .seconds(1))
            #expect(try await refusal { try await room.join(village.eve) } == .wrongState)
            try await room.organiser.open(room.id)
            try await room.answer(village.mia, Survey.yes)
            try await room.match(village.noa)
            village.time.advance(by: .seconds(1))
            #expect(try await refusal { try await room.answer(village.noa, Survey.no) } == .wrongState)
            #expect(try await refusal { try await room.answer(village.mia, Survey.yes) } == nil)
            #expect(try await room.transcript.ballots == 1)
        }
    }

    @Test func secondCopiedAndMalformedBallotsAreRefused() async throws {
        try await Survey.with(.open) { room, village in
            let (mia, eve) = (village.mia, village.eve)
            try await room.answer(mia, Survey.yes)
            try await room.answer(mia, Survey.yes)
            #expect(try await refusal { try await room.answer(mia, Survey.no) } == .alreadyAnswered)
            #expect(await room.send(try await room.ballot(of: mia, Survey.no), from: mia) == .alreadyAnswered)

            try await room.match(eve)
            var copied = try #require(try await room.state(mia).ballot).signed.value
            #expect(await room.send(copied, from: eve) == .signatureInvalid)
            copied.card = eve.card.signingKey
            #expect(await room.send(copied, from: eve) == .ballotMalformed)
            for chosen in [[[], []], [[0, 1], []], [[0], [1, 1]], [[0]]] {
                let ballot = try await room.ballot(of: eve, chosen.map { RoomAnswer($0) })
                #expect(await room.send(ballot, from: eve) == .ballotMalformed, "\(chosen)")
            }
            #expect(try await room.transcript.ballots == 1)
        }
    }
}

struct ChangedCardTests {
    @Test func aRespondentWithANewCardIsToldWhyItCannotAnswer() async throws {
        try await Survey.with(.open) { room, village in
            village.eve.logs.value = village.mia.logs.value
            village.eve.memory.value = Participant.Memory()
            let error = await #expect(throws: RoomError.self) { try await room.match(village.eve) }
            #expect(error?.name == .notCandidate && error?.detail.contains("key rotate --root") == true)
        }
    }
}
