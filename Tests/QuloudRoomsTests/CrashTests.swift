import QuloudCore
import QuloudCrypto
import QuloudSharing
import QuloudTestKit
import Testing

@testable import QuloudRooms

@Suite struct CrashTests {
    /// Each command is run from the same logs once for each of its crash points, until it passes none.
    @Test func nothingAcknowledgedIsLostWhenAnyPartyDiesAroundAnyAppend() async throws {
        try await Survey.with(.draft) { room, village in
            let commands: [() async throws -> Void] = [
                { try await room.tally(village.ben) }, { try await room.tally(village.carl) },
                { try await room.join(village.mia) }, { try await room.join(village.noa) },
                { try await room.organiser.open(room.id) },
                { try await room.answer(village.mia, Survey.yes) },
                { try await room.answer(village.noa, Survey.no) },
                { try await room.organiser.close(room.id) },
                { try await room.organiser.count(room.id) },
            ]
            var victims: Set<String> = []
            for command in commands {
                let before = village.members.map(\.logs.value)
                var outcomes: Set<[String]> = []
                for point in 0... {
                    for (member, logs) in zip(village.members, before) {
                        member.logs.value = logs
                        member.restart()
                    }
                    village.fuse.value = point
                    let isAcknowledged = (try? await command()) != nil
                    let dead = village.members.filter(\.isDown.value)
                    village.fuse.value = .max
                    for member in dead { member.restart() }
                    if !isAcknowledged { try await command() }
                    victims.formUnion(dead.map(\.name))

                    let transcript = try Transcript(checking: room.records)
                    outcomes.insert(try room.records.map(\.kind))
                    for member in [village.mia, village.noa] {
                        guard let state = try await village[member].book.state(of: room.id) else { continue }
                        #expect(
                            state.enrolled?.signed.value.digest == transcript.seats[member.card.signingKey]?.enrolment)
                        #expect((state.ballot == nil) == (state.receipt == nil))
                        if let receipt = state.receipt { try transcript.require(receipt) }
                    }
                    if transcript.phase == .counted { #expect(try transcript.counts() == Survey.counts) }
                    if dead.isEmpty { break }
                }
                #expect(outcomes.count == 1)
            }
            #expect(victims == ["ada", "ben", "carl", "mia", "noa"])
            #expect(try await room.result(village.mia) == Survey.counts)
        }
    }

    @Test func aRecoveredHostGetsALostMatchAndBallotAgain() async throws {
        try await Survey.with(.open) { room, village in
            let uploaded = try room.records
            try await room.answer(village.mia, Survey.yes)
            try await room.rewrite(uploaded)
            try await room.answer(village.mia, Survey.yes)
            try await room.transcript.require(#require(try await room.state(village.mia).receipt))
        }
    }

    @Test func aDraftOutlastsAnAbsentHostAndARestart() async throws {
        try await Survey.with(.open) { room, village in
            let state = try await room.match(village.mia)
            village.ada.isDown.value = true
            #expect(
                try await refusal { try await Respondent(village[village.mia]).send(Survey.yes, in: state) }
                    == .hostAway)
            village.mia.restart()
            #expect(try await room.state(village.mia).draft == Survey.yes)
        }
    }
}
