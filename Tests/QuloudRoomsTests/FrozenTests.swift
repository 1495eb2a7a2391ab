import QuloudCore
import QuloudCrypto
import QuloudSharing
import QuloudTestKit
import Testing

@testable import QuloudRooms

@Suite struct FrozenTests {
    @Test func everyIllegalChangeOfStateIsRefused() async throws {
        try await Survey.with(.counted) { room, _ in
            let key = try await room.plan.key
            // The last transcript of each state, which meets all other conditions of the next one.
            var (last, transcript): ([RoomPhase: Transcript], Transcript?) = ([:], nil)
            for record in try room.records {
                try transcript.add(record)
                if let transcript { last[transcript.phase] = transcript }
            }
            var cancelled = try #require(last[.open])
            try cancelled.add(cancelled.entering(.cancelled, by: key))
            last[.cancelled] = cancelled
            let legal: [RoomPhase: [RoomPhase]] = [
                .draft: [.enrolling, .cancelled], .enrolling: [.open, .cancelled], .open: [.closed, .cancelled],
                .closed: [.counted, .cancelled],
            ]
            for from in RoomPhase.allCases {
                let before = try #require(last[from])
                for to in RoomPhase.allCases {
                    let found = try await refusal { try before.check(before.entering(to, by: key)) }
                    #expect(found == (legal[from, default: []].contains(to) ? nil : .wrongState), "\(from) to \(to)")
                }
                let forged = before.entering(.cancelled, by: try Ed25519.KeyPair(seed: seed(1)))
                #expect(try await refusal { try before.check(forged) } == .signatureInvalid)
                let homes: [String: RoomPhase] = [
                    "tally_key": .draft, "profile": .enrolling, "criteria": .open, "match": .open, "ballot": .open,
                    "decryption": .closed,
                ]
                for record in try room.records where homes[record.kind] ?? from != from {
                    #expect(try await refusal { try before.check(record) } == .wrongState, "\(record.kind), \(from)")
                }
            }
        }
    }

    @Test func aRoomWaitsForAllItsTalliers() async throws {
        try await Survey.with(.draft) { room, village in
            try await room.tally(village.ben)
            #expect(try await refusal { try await room.join(village.mia) } == .wrongState)
            #expect(try await refusal { try await room.organiser.open(room.id) } == .wrongState)
            #expect(try await refusal { try await room.tally(village.eve) } == .notCandidate)
            let (transcript, key) = (try await room.transcript, try await room.plan.key)
            #expect(try await refusal { try transcript.check(transcript.entering(.enrolling, by: key)) } == .wrongState)
        }
    }

    @Test(arguments: [false, true])
    func aChangedDefinitionIsNoticed(isSignedAgain: Bool) async throws {
        try await Survey.with(.open) { room, village in
            let key = try await room.plan.key
            village.ada.falsify(RoomView.self) { view in
                guard case .proposal(var signed) = view.founding[0] else { return }
                signed.value.terms.minimum = 1
                view.founding[0] = .proposal(isSignedAgain ? Signed(signed.value, by: village.ada.keys) : signed)
                view.host = Signed(HostClaim(room: signed.value.digest, node: village.ada.id), by: key)
            }
            let found = try await refusal { try await room.match(village.mia) }
            #expect(found == (isSignedAgain ? .definitionChanged : .signatureInvalid))
        }
    }

    @Test func anotherTallyKeyIsNoticedEvenIfItsTallierSignsIt() async throws {
        try await Survey.with(.open) { room, village in
            var records = try room.records
            let key = try TallyKey(
                room: room.id, node: village.ben.id, card: village.ben.card, secret: .random(),
                hedge: RandomSource.bytes(32))
            records[1] = .tallyKey(Signed(key, by: village.ben.node))
            try await room.rewrite(records)
            #expect(try await refusal { try await room.match(village.mia) } == .definitionChanged)
        }
    }

    @Test func changedCriteriaAndQuestionsAreNoticed() async throws {
        try await Survey.with(.open) { room, village in
            village.ada.falsify(RoomView.self) { $0.criteria?.value = [Attribute("heating", ["gas"])] }
            #expect(try await refusal { try await room.match(village.mia) } == .criteriaChanged)
            village.ada.falsify(RoomView.self) { $0.criteria = nil }
            #expect(try await refusal { try await room.match(village.mia) } == .criteriaChanged)
            village.ada.falsify(Salted<[RoomQuestion]>.self) { $0.value[0].options.swapAt(0, 1) }
            #expect(try await refusal { try await room.match(village.mia) } == .definitionChanged)

            let (plan, before) = (try await room.plan, Array(try room.records.prefix { $0.kind != "criteria" }))
            var (criteria, questions) = (plan.criteria, plan.questions)
            (criteria.value, questions.value[0].text) = ([], "Will you stay?")
            let changes: [(RoomRecord, RoomError.Name)] = [
                (.reveal(criteria: criteria, questions: plan.questions), .criteriaChanged),
                (.reveal(criteria: plan.criteria, questions: questions), .definitionChanged),
            ]
            for (record, name) in changes {
                #expect(try await refusal { try Transcript(checking: before + [record]) } == name)
            }
        }
    }

    @Test func aHostCannotGoBack() async throws {
        try await Survey.with(.open) { room, village in
            try await room.match(village.mia)
            try await room.rewrite(Array(room.records.prefix { $0.kind != "open" }))
            #expect(try await refusal { try await room.join(village.mia) } == .wrongState)
        }
    }

    @Test func aProfileChangesOnlyUntilTheRoomOpens() async throws {
        try await Survey.with(.enrolling) { room, village in
            try await room.join(village.mia, heating: "wood")
            let first = try #require(try await room.state(village.mia).enrolled)
            try await room.join(village.mia, heating: "oil")
            #expect(await room.send(first.signed.value, from: village.mia) == .profileMalformed)
            try await room.join(village.noa, heating: "wood")
            #expect(try await room.state(village.noa).current().view.criteria == nil)
            try await room.organiser.open(room.id)

            #expect(try await refusal { try await room.join(village.noa, heating: "gas") } == .wrongState)
            #expect(
                await room.send(try await room.enrolment(of: village.noa, version: 9), from: village.noa) == .wrongState
            )
            #expect(try await refusal { try await room.match(village.noa) } == .notMatched)
            #expect(try await refusal { try await room.match(village.mia) } == nil)

            var records = try room.records
            records.remove(at: try #require(records.lastIndex { $0.kind == "profile" }))
            #expect(try await refusal { try Transcript(checking: records) } == .definitionChanged)
        }
    }
}
