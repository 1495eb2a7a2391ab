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
        await time.waitForSleepers(2)
        time.advanceToNextSleeper()
        await relaying.value
        #expect(time.uptime == Duration.seconds(2))

        let hosting = Task { try await limit.pass(1) }
        await time.waitForSleepers(1)
        time.advanceToNextSleeper()
        try await hosting.value
        #expect(time.uptime == Duration.seconds(101))
    }
}
