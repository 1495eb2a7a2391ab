import Testing

@testable import QuloudOwner

@Suite struct BisectionTests {
    private struct Outcome {
        var proved: [Int] = []
        var refuted: [Int] = []
        var abandoned: [Int] = []
        var requests = 0
    }

    private func search(_ count: Int, bad: Set<Int>, each time: Duration = .zero, within: Duration = .seconds(600))
        -> Outcome
    {
        var (bisection, outcome) = (Bisection(Array(0..<count), within: within), Outcome())
        while let part = bisection.next {
            outcome.requests += 1
            let holds = bad.isDisjoint(with: part)
            guard bisection.note(holds: holds, after: time) == .settled else { continue }
            if holds { outcome.proved += part } else { outcome.refuted += part }
        }
        outcome.abandoned = bisection.open
        return outcome
    }

    @Test func exactlyTheBadChunksAreFound() {
        for count in 0...9 {
            for bits in 0..<(1 << count) {
                let bad = (0..<count).filter { bits >> $0 & 1 == 1 }
                let outcome = search(count, bad: Set(bad))
                #expect(outcome.refuted == bad && outcome.proved == (0..<count).filter { !bad.contains($0) })
                #expect(outcome.abandoned.isEmpty && outcome.requests <= max(2 * count - 1, 0))
            }
        }
    }

    @Test func oneBadChunkCostsTwoRequestsForEachHalving() {
        #expect(search(1024, bad: []).requests == 1)
        #expect(search(1024, bad: [700]).requests == 21)
    }

    @Test func aHolderCannotDrawOutTheSearch() {
        let outcome = search(1024, bad: Set(0..<1024), each: .seconds(149))
        #expect(outcome.requests == 6 && outcome.proved.isEmpty)
        #expect(outcome.refuted + outcome.abandoned == Array(0..<1024))
    }

    @Test func theFirstRequestNeedsNoTime() {
        #expect(search(8, bad: [], each: .seconds(100), within: .zero).proved.count == 8)
        #expect(search(1, bad: [0], within: .zero).refuted == [0])
        let wrong = search(8, bad: [3], within: .zero)
        #expect(wrong.requests == 1 && wrong.abandoned.count == 8)
    }
}
