import QuloudCore
import Testing

struct PastTimeTests {
    private let now = Timestamp(seconds: 1_800_000_000)

    @Test func aTimeInThePastHasAnAge() {
        let then = now.advanced(by: .seconds(-60))
        #expect(then.ifPast(at: now) == then && then.age(at: now) == .seconds(60))
        #expect(then.isWithin(.seconds(61), before: now) && !then.isWithin(.seconds(60), before: now))
    }

    @Test func aTimeWithinTheSkewOfClocksIsNow() {
        let then = now.advanced(by: Limits.clockSkew)
        #expect(then.ifPast(at: now) == now && then.age(at: now) == .zero)
    }

    @Test(arguments: [Limits.clockSkew + .milliseconds(1), .seconds(330 * 86_400), .milliseconds(Int64.max)])
    func aTimeInTheFutureSaysNothing(lead: Duration) {
        let then = now.advanced(by: lead)
        #expect(then.ifPast(at: now) == nil && then.age(at: now) == nil)
        #expect(!then.isWithin(.seconds(1000 * 86_400), before: now))
    }
}
