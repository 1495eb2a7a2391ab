import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

@Suite struct ClockRuleTests {
    private static func leads(_ seconds: Int...) -> [NodeID: Duration] {
        Dictionary(
            uniqueKeysWithValues: seconds.enumerated().map { (.numbered(UInt64($0.offset + 1)), .seconds($0.element)) })
    }
    private func ahead(_ seconds: [UInt64: Int]) -> [NodeID: Duration] {
        Dictionary(uniqueKeysWithValues: seconds.map { (.numbered($0.key), .seconds($0.value)) })
    }

    private func judge(_ leads: [NodeID: Duration]) -> ClockRule.Finding { ClockRule.judge(leads, words: leads) }
    private func note(_ leads: [NodeID: Duration], in clock: FabricClock) { clock.note(leads, words: leads) }

    @Test func aClockIsComparedByMoreThanTheExchangeTook() {
        let (asked, answered) = (Timestamp(seconds: 1000), Timestamp(seconds: 1003))
        func lead(_ other: Int64) -> Duration {
            ClockRule.lead(asked: asked, answered: answered, other: Timestamp(seconds: other))
        }
        #expect(lead(1000) == .zero && lead(1003) == .zero)
        #expect(lead(400) == .seconds(600))
        #expect(lead(1603) == .seconds(-600))
    }

    @Test func mostDecideWhoseClockIsOff() {
        #expect(judge([:]) == .unknown)
        #expect(judge(Self.leads(0, 5, -120)) == .agrees(besides: [:]))
        #expect(judge(Self.leads(0, 600)) == .agrees(besides: ahead([2: -600])))
        #expect(judge(Self.leads(0, 5, -121, 9000)) == .agrees(besides: ahead([3: 121, 4: -9000])))
        #expect(judge(Self.leads(600, 601, 0)) == .disputed(ahead([1: -600, 2: -601])))
        #expect(judge(Self.leads(600, 601)) == .own(lead: .seconds(600)))
        #expect(judge(Self.leads(-86_400, -86_401, -86_402, 0)) == .own(lead: .seconds(-86_400)))
    }

    /// Ids cost nothing: those that hold nothing of this owner have no say, and are seen to be off all the same.
    @Test func strangersHaveNoSay() {
        let leads = Self.leads(0, 5, -86_400, -86_400, -86_400)
        #expect(judge(leads) == .disputed(ahead([3: 86_400, 4: 86_400, 5: 86_400])))
        let voters: Set<NodeID> = [.numbered(1), .numbered(2)]
        #expect(
            ClockRule.judge(leads, words: leads.filter { voters.contains($0.key) })
                == .agrees(besides: ahead([3: 86_400, 4: 86_400, 5: 86_400])))
        #expect(ClockRule.judge(leads, words: [:]) == .unknown)
    }

    @Test func oneWordAgainstAnotherSettlesNothing() {
        #expect(judge(Self.leads(600)) == .disputed(ahead([1: -600])))
        // Words that contradict each other do not make this machine's clock wrong.
        #expect(judge(Self.leads(600, -600)) == .disputed(ahead([1: -600, 2: 600])))
        #expect(judge(Self.leads(600, -600, 9000, -9000)) == .disputed(ahead([1: -600, 2: 600, 3: -9000, 4: 9000])))
    }

    /// What a jump means only the next comparison tells: it may be the mend of what was wrong.
    @Test func aJumpMakesTheLastComparisonVoid() throws {
        let time = ShiftedTime(base: TestTime(), by: .zero)
        let clock = FabricClock(time)
        #expect(clock.finding == .unknown)
        note(Self.leads(0, 0), in: clock)
        #expect(clock.finding == .agrees(besides: [:]))
        let before = clock.now
        time.shift(to: .seconds(200 * 86_400))
        #expect(clock.finding == .unknown)
        try clock.check()
        note(Self.leads(200 * 86_400, 200 * 86_400), in: clock)
        #expect(throws: ClockIsOff.self) { try clock.check() }
        #expect(clock.now.since(before) < .seconds(60), "requests go on with the time of others")
        time.shift(to: .zero)
        #expect(clock.finding == .unknown)
        try clock.check()
        note(Self.leads(0, 0), in: clock)
        #expect(clock.finding == .agrees(besides: [:]))
    }
}
