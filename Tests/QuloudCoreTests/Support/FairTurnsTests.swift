import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudCore

@Suite(.virtualTime) struct FairTurnsTests {
    @Test(.timeLimit(.minutes(10))) func whoeverAsksALotWaitsBehindItself() async throws {
        let turns = FairTurns<Int>(width: 1, waitingMax: 3)
        #expect(await turns.enter(0))
        let order = Gathered<Int>()
        try await withThrowingTaskGroup(of: Void.self) { group in
            // Three of the one, then one of another, in this order.
            for member in [1, 1, 1, 2] {
                group.addTask {
                    guard await turns.enter(member) else { return }
                    order.add(member)
                    turns.leave(member)
                }
                try await TestTime.pause(for: .milliseconds(20))
            }
            #expect(await !turns.enter(1), "a fourth does not wait")
            turns.leave(0)
            try await group.waitForAll()
        }
        #expect(order.all == [1, 2, 1, 1])
        #expect(await turns.enter(3))
    }

    @Test(.timeLimit(.minutes(10))) func whoeverGoesLeavesTheTurnToOthers() async throws {
        let turns = FairTurns<Int>(width: 1, waitingMax: 3)
        #expect(await turns.enter(0))
        let waiting = Task { await turns.enter(1) }
        try await TestTime.pause(for: .milliseconds(20))
        waiting.cancel()
        #expect(await !waiting.value)
        let next = Task { await turns.enter(2) }
        turns.leave(0)
        #expect(await next.value)
    }

    @Test(.timeLimit(.minutes(10))) func nobodyTakesMoreThanHalf() async throws {
        let turns = FairTurns<Int>(width: 4, waitingMax: 3)
        for _ in 0..<2 { #expect(await turns.enter(1)) }
        let third = Task { await turns.enter(1) }
        #expect(await turns.enter(2))
        #expect(await turns.enter(3))
        turns.leave(1)
        #expect(await third.value)
    }
}
