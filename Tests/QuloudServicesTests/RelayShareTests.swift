import QuloudCore
import QuloudServices
import QuloudTestKit
import Testing

@Suite(.timeLimit(.minutes(10)))
struct RelayShareTests {
    @Test func onlyARateIsALimit() throws {
        let (open, byDay) = (try RateRule(["none"]), try RateRule(["08:00-18:00 2 Mbit/s", "none"]))
        #expect(!open.hasLimit)
        #expect(byDay.hasLimit)
        let time = ManualTime()
        let share = RelayShare(sharing: RateLimit(time) { open.rate(at: time.now) }, time: time)
        #expect(share.allowance == nil)
    }

    @Test func theRelayKeepsHalfTheRateAndTheHostPaysForIt() async throws {
        let time = ManualTime()
        let rule = try RateRule(["8 kbit/s"])
        let limit = RateLimit(time) { rule.rate(at: time.now) }
        let share = RelayShare(sharing: limit, time: time)
        limit.charge(100_000)
        let relaying = Task { await share.pay(1000) }
        for _ in 0..<2 {
            await time.waitForSleepers(2)
            time.advance(by: .seconds(1))
        }
        await relaying.value

        let hosting = Task { try await limit.pass(1) }
        for _ in 2..<101 {
            await time.waitForSleepers(1)
            time.advance(by: .seconds(1))
        }
        try await hosting.value
    }

    @Test(arguments: [nil, 1e9]) func aNewRateAppliesToThoseWhoWait(new: Double?) async throws {
        let time = ManualTime()
        let rate = Latest<Double?>(1000)
        let limit = RateLimit(time) { rate.value }
        limit.charge(1_000_000)
        let sending = Task { try await limit.pass(1) }
        await time.waitForSleepers(1)
        rate.set(new)
        time.advance(by: .seconds(1))
        try await sending.value
    }

    @Test func whatWasCancelledDelaysNobody() async throws {
        let time = ManualTime()
        let limit = RateLimit(time) { 1000 }
        limit.charge(1000)
        let sending = Task { try await limit.pass(1_000_000) }
        await time.waitForSleepers(1)
        sending.cancel()
        await #expect(throws: CancellationError.self) { try await sending.value }
        time.advance(by: .seconds(1))
        try await limit.pass(1)
    }
}
