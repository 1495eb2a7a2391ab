import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

@Suite struct CandidatesTests {
    private func answer(_ number: UInt64, label: String = "", room: Bool = true) throws -> Announcement {
        Announcement(
            node: .numbered(number), time: Fixture.now, agreementKey: try Fixture.node().agreementKey, version: "1",
            label: label, capacityBytes: 1 << 40, freeBytes: room ? 1 << 30 : 0, uptime: .seconds(1))
    }

    private func answers(_ numbers: UInt64...) throws -> [Announcement] { try numbers.map { try answer($0) } }

    private func nodes(_ candidates: Candidates) -> [NodeID] { candidates.withRoom.map(\.node) }

    @Test func strangersFollowFriendsAndGainNothingBySpeed() throws {
        var candidates = Candidates()
        candidates.update(with: try answers(1, 2) + [answer(3, label: "barn"), answer(4, label: "barn")])
        let order = CandidateOrder.order(
            candidates.withRoom, outstanding: [.numbered(2): 5, .numbered(3): 8, .numbered(4): 9], count: 2,
            draws: [0.2, 0.1, 0.9, 0.9], strangers: [.numbered(1), .numbered(2)])
        #expect(order == [3, 4, 2, 1].map { NodeID.numbered($0) })
    }

    /// After a broker was away, its nodes come back one after the other.
    @Test func whoIsSilentOnceStaysACandidate() throws {
        var candidates = Candidates()
        candidates.update(with: try answers(1, 2, 3))
        candidates.update(with: try answers(2))
        #expect(nodes(candidates) == [.numbered(2), .numbered(1), .numbered(3)])
        #expect(candidates.withRoom.map(\.isSilent) == [false, true, true])
        candidates.update(with: try answers(2, 3))
        #expect(nodes(candidates) == [.numbered(2), .numbered(3)], "1 was missing twice")
        candidates.update(with: try answers(1, 2))
        #expect(nodes(candidates) == [.numbered(1), .numbered(2), .numbered(3)])
    }

    /// A chunk that would end up on too few nodes waits for those that are late, for a while.
    @Test func whoIsNeededStaysLonger() throws {
        var candidates = Candidates()
        candidates.update(with: try answers(1, 2, 3), needed: 3)
        for _ in 1..<Candidates.missedMax.whileNeeded {
            candidates.update(with: try answers(1, 2), needed: 3)
            #expect(candidates.withRoom.map(\.isSilent) == [false, false, true])
        }
        candidates.update(with: try answers(1, 2), needed: 3)
        #expect(nodes(candidates) == [.numbered(1), .numbered(2)])
    }

    /// What began with those that were quick has a place for those that were slow.
    @Test func whoAnswersLaterIsMetAndNobodyIsMissing() throws {
        var candidates = Candidates()
        candidates.update(with: try answers(1))
        candidates.meet(try answers(1, 2, 3))
        #expect(nodes(candidates) == [.numbered(1), .numbered(2), .numbered(3)])
        candidates.meet(try answers(3))
        #expect(candidates.withRoom.allSatisfy { !$0.isSilent })
    }

    @Test func aLookThatNobodyAnswersSaysNothing() throws {
        var candidates = Candidates()
        candidates.update(with: [])
        #expect(candidates.holders.isEmpty)
        candidates.update(with: try answers(1, 2))
        for _ in 0..<10 { candidates.update(with: []) }
        #expect(nodes(candidates) == [.numbered(1), .numbered(2)])
    }

    @Test func whoIsFullIsNoCandidateButAHolder() throws {
        var candidates = Candidates()
        candidates.update(with: try answers(1, 2))
        candidates.update(with: [try answer(1, room: false), try answer(2)])
        #expect(nodes(candidates) == [.numbered(2)])
        #expect(candidates.holders.count == 2)
        // When all are full, those that are known have to do: there may be room for a small chunk.
        candidates.update(with: [try answer(1, room: false), try answer(2, room: false)])
        #expect(nodes(candidates) == [.numbered(2)])
    }

    @Test func theBusyComeAfterTheIdleAndTheSilentLast() throws {
        var candidates = Candidates()
        candidates.update(with: try answers(1, 2, 3))
        candidates.update(with: try answers(1, 2))
        let order = CandidateOrder.order(
            candidates.withRoom, outstanding: [.numbered(1): 5, .numbered(2): 3], count: 3, draws: [0, 0, 0])
        #expect(order == [.numbered(2), .numbered(1), .numbered(3)])
    }

    @Test func oneOfAFailureDomainComesFirstUnlessItIsSilent() throws {
        var candidates = Candidates()
        let all = [try answer(1, label: "a"), try answer(2, label: "a"), try answer(3, label: "b")]
        candidates.update(with: all)
        let draws = [0, 0.1, 0.2]
        #expect(
            CandidateOrder.order(candidates.withRoom, outstanding: [:], count: 2, draws: draws)
                == [.numbered(1), .numbered(3), .numbered(2)])
        candidates.update(with: Array(all.prefix(2)))
        #expect(
            CandidateOrder.order(candidates.withRoom, outstanding: [:], count: 2, draws: draws)
                == [.numbered(1), .numbered(2), .numbered(3)])
    }

    @Test func badRecordsComeLast() throws {
        var candidates = Candidates()
        candidates.update(with: [try answer(1), try answer(2), try answer(3)])
        candidates.avoided = [.numbered(1)]
        let order = CandidateOrder.order(
            candidates.withRoom, outstanding: [.numbered(2): 5, .numbered(3): 3], count: 3, draws: [0, 0, 0])
        #expect(order == [.numbered(3), .numbered(2), .numbered(1)])
    }

    @Test func recordsAreJudgedByLossesAndPresence() {
        func record(_ edit: (inout NodeRecord) -> Void) -> RecordRule.Complaint? {
            var record = NodeRecord()
            edit(&record)
            return RecordRule.complaint(about: record)
        }
        #expect(record { _ in } == nil)
        #expect(record { ($0.proofs, $0.failures) = (990, 10) } == nil)
        #expect(record { ($0.proofs, $0.failures) = (98, 2) } == .failed(2, of: 100))
        #expect(record { ($0.answered, $0.missed) = (0, 19) } == nil)
        #expect(record { ($0.answered, $0.missed) = (15, 5) } == nil)
        #expect(record { ($0.answered, $0.missed) = (10, 10) } == .away(0.5))
    }
}
