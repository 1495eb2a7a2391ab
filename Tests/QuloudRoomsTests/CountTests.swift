import QuloudCore
import QuloudCrypto
import QuloudSharing
import QuloudTestKit
import Testing

@testable import QuloudRooms

@Suite struct CountTests {
    @Test func anyAlteredOrMissingRecordFailsTheProof() async throws {
        try await Survey.with(.counted) { room, village in
            let records = try room.records
            #expect(try verified(records).counts() == Survey.counts)
            #expect(try await room.result(village.mia) == Survey.counts)
            for place in records.indices {
                var (altered, bytes) = (records, records[place].encoded)
                bytes[bytes.count - (records[place].kind == "criteria" ? 1 : 70)] ^= 1
                altered[place] = try RoomRecord(encoded: bytes)
                #expect(try await refusal { try verified(altered) } != nil, "altered \(records[place].kind)")
                altered.remove(at: place)
                #expect(try await refusal { try verified(altered) } != nil, "missing \(records[place].kind)")
            }
        }
    }

    @Test func talliersRefuseABallotThatTheHostAltered() async throws {
        try await Survey.with(.closed) { room, village in
            var records = try room.records
            let place = try #require(records.firstIndex { $0.isBallot(of: village.mia) })
            records[place] = .ballot(Signed(try await room.ballot(of: village.mia, Survey.no), by: village.ada.keys))
            try await room.rewrite(records)
            #expect(try await refusal { try await room.organiser.count(room.id) } == .signatureInvalid)
            #expect(try await room.state(village.ben).decrypted == nil)
        }
    }

    @Test func aDroppedBallotIsFoundWithItsReceipt() async throws {
        try await Survey.with(.open) { room, village in
            for member in [village.mia, village.noa, village.eve] { try await room.answer(member, Survey.yes) }
            try await room.organiser.close(room.id)
            let rest = try room.records.filter { !$0.isBallot(of: village.mia) }
            #expect(try await refusal { try Transcript(checking: rest) } == .ballotMissing)
            try await room.rewrite(rest)
            try await room.organiser.count(room.id)

            #expect(try await refusal { try await room.result(village.noa) } == nil)
            #expect(try await refusal { try await room.result(village.mia) } == .ballotMissing)
            let (proof, receipt) = (try verified(room.records), try #require(try await room.state(village.mia).receipt))
            let read = try RoomProof.receipt(in: Array(RoomProof.text(of: receipt).utf8))
            #expect(try await refusal { try proof.require(read) } == .ballotMissing)
            let forged = Signed(receipt.value, by: village.mia.keys)
            #expect(try await refusal { try proof.require(forged) } == .signatureInvalid)
        }
    }

    @Test func aReceiptForAnotherBallotIsNotKept() async throws {
        try await Survey.with(.open) { room, village in
            let key = try await room.plan.key
            village.ada.falsify(Signed<BallotReceipt>.self) {
                $0 = Signed(BallotReceipt(room: room.id, card: $0.value.card, ballot: Bytes32()), by: key)
            }
            #expect(try await refusal { try await room.answer(village.mia, Survey.yes) } == .signatureInvalid)
            #expect(try await room.state(village.mia).receipt == nil)
        }
    }

    @Test func aFalsePartialDecryptionIsRefused() async throws {
        try await Survey.with(.closed) { room, village in
            // This would take a vote from the first option.
            village.ben.falsify(TallyShare.self) {
                $0.parts.bytes.replaceSubrange(0..<32, with: ($0.shares[0] + .generator).encoded.bytes)
            }
            let error = await #expect(throws: RoomError.self) { try await room.organiser.count(room.id) }
            #expect(
                error?.name == .decryptionInvalid && error?.party == .tallier && error?.detail.hasPrefix("ben") == true)
            village.ben.isDown.value = true
            #expect(try await refusal { try await room.organiser.count(room.id) } == .tallierAway)
            village.ben.restart()
            village.ben.conduct.value = Member.honest
            try await room.organiser.count(room.id)
            #expect(try await room.transcript.counts() == Survey.counts)
        }
    }

    @Test func aTallyKeyThatCancelsTheOthersIsRefused() async throws {
        try await Survey.with(.draft) { room, village in
            try await room.tally(village.ben)
            let (carl, eve, secret, hedge) = (village.carl, village.eve, Scalar.random(), RandomSource.bytes(32))
            var rogue = try TallyKey(room: room.id, node: carl.id, card: carl.card, secret: secret, hedge: hedge)
            #expect(await room.send(.tallyKey(Signed(rogue, by: village.ada.node)), from: carl) == .signatureInvalid)
            rogue.key = (.base(times: secret) - (try await room.transcript.tallyKey)).encoded
            #expect(await room.send(.tallyKey(Signed(rogue, by: carl.node)), from: carl) == .signatureInvalid)
            let unasked = try TallyKey(room: room.id, node: eve.id, card: eve.card, secret: secret, hedge: hedge)
            #expect(await room.send(.tallyKey(Signed(unasked, by: eve.node)), from: eve) == .definitionChanged)
        }
    }

    @Test func talliersDecryptOneSetOnly() async throws {
        try await Survey.with(.open) { room, village in
            for member in [village.mia, village.noa, village.eve] { try await room.answer(member, Survey.yes) }
            try await room.organiser.close(room.id)
            let closed = try room.records
            try await room.organiser.count(room.id)
            let first = try await room.transcript.shares
            for restarts in [false, true] {
                if restarts { for tallier in [village.ben, village.carl] { tallier.restart() } }
                try await room.rewrite(closed.filter { !$0.isBallot(of: village.mia) })
                #expect(try await refusal { try await room.organiser.count(room.id) } == .wrongState)
                #expect(try await room.transcript.shares.isEmpty)
            }
            try await room.rewrite(closed)
            try await room.organiser.count(room.id)
            #expect(try await room.transcript.shares == first)
        }
    }

    @Test func tooFewAnswersAreNeitherClosedNorDecrypted() async throws {
        try await Survey.with(.open) { room, village in
            try await room.answer(village.mia, Survey.yes)
            #expect(try await refusal { try await room.organiser.close(room.id) } == .tooFewAnswers)
            try await room.rewrite(room.records + [room.transcript.entering(.closed, by: room.plan.key)])
            #expect(try await refusal { try await room.organiser.count(room.id) } == .tooFewAnswers)
            #expect(try await room.state(village.ben).decrypted == nil)
        }
    }

    @Test func onlyTheOrganiserReadsSealedAnswersAndAnUnreadableOneStopsNothing() async throws {
        try await Survey.with(.open) { plan, _ in
            (plan.terms.isSealed, plan.questions[1]) = (true, RoomQuestion("remarks", "Anything else?", .text))
        } _: { room, village in
            let answers = [RoomAnswer([2]), RoomAnswer(text: "the boiler is planted")]
            try await room.answer(village.mia, answers)
            for member in [village.noa, village.eve] { try await room.match(member) }
            #expect(
                await room.send(
                    try await room.ballot(of: village.noa, [RoomAnswer([7]), RoomAnswer()]), from: village.noa) == nil)
            var garbled = try await room.ballot(of: village.eve, answers)
            garbled.content.bytes.removeLast()
            #expect(await room.send(garbled, from: village.eve) == .ballotMalformed)
            garbled.content.bytes = [1] + garbled.content.bytes
            #expect(await room.send(garbled, from: village.eve) == nil)
            try await room.organiser.close(room.id)
            try await room.organiser.count(room.id)

            let read = try await room.organiser.sealedAnswers(in: room.id)
            #expect(read.map(\.name) == ["mia", "noa", "eve"] && read.map(\.answers) == [answers, nil, nil])
            #expect(try verified(room.records).ballots == 3)
            let visible = try room.records.flatMap(\.encoded) + village.traffic.value.flatMap(\.step.encoded)
            #expect(visible.firstRange(of: "planted".utf8) == nil)
        }
    }
}
