import QuloudCore
import QuloudTestKit
import Testing

@testable import QuloudHolder

@Suite struct QuotaGroupsTests {
    private let time = ManualTime()
    private let old = NodeID.numbered(1)
    private let new = NodeID.numbered(2)

    /// nil stands for a host that does not answer.
    private func groups(answering answer: Latest<[NodeID]?>) -> QuotaGroups {
        QuotaGroups { _ in
            guard let group = answer.value else { throw FabricError(.unable, "no answer") }
            return group
        }
    }

    @Test func aNewIDJoinsTheGroupOfTheOldOne() async throws {
        let answer = Latest<[NodeID]?>([old])
        let groups = groups(answering: answer)
        try await groups.learn([old], time: time)
        answer.set([old, new])
        try await groups.learn([new], time: time)
        #expect([old, new].allSatisfy { Set(groups.group(of: $0)) == [old, new] })
    }

    @Test func onlyAHostThatHasNeverAnsweredMayBeSilent() async throws {
        let answer = Latest<[NodeID]?>(nil)
        let older = groups(answering: answer)
        try await older.learn([new], time: time)
        #expect(older.group(of: new) == [new])

        let current = groups(answering: answer)
        answer.set([old])
        try await current.learn([old], time: time)
        answer.set(nil)
        await #expect(throws: FabricError.self) { try await current.learn([new], time: time) }
    }

    @Test func aRenewalTakesOverOnlyWhatFits() {
        var renewer = Renewer(node: new, tag: [2], own: [[1], [2]], left: 250, overhead: 10)
        let tags = [3, 3, 3, 1].map { (tag: UInt8) -> [UInt8]? in
            var holding = Holding(
                key: HoldingKey(old.value), chunk: ChunkID(old.value), size: 50, storedSize: 100, sealedTerms: [],
                groupTag: nil, leaseUntil: time.now, storedAt: time.now, memberTag: [tag])
            renewer.takeOver(&holding)
            return holding.memberTag
        }
        #expect(tags == [[2], [2], [3], [2]])
    }

    @Test func aDisownedIDIsAskedAboutAgain() async throws {
        let answer = Latest<[NodeID]?>([])
        let groups = groups(answering: answer)
        try await groups.learn([new], time: time)
        #expect(groups.group(of: new).isEmpty)
        answer.set([new])
        try await groups.learn([new], time: time)
        #expect(groups.group(of: new) == [new])
    }
}
