import QuloudRuntime
import Testing

@testable import QuloudServices

@Suite struct RetryRuleTests {
    @Test func whatFailsIsTriedLessOften() {
        var rule = RetryRule()
        #expect(rule.pause(usual: .seconds(5)) == .seconds(5))
        let pauses = (0..<40).map { moment in
            _ = rule.failed("the clock is off", at: .seconds(moment))
            return rule.pause(usual: .seconds(5))
        }
        #expect(pauses.prefix(5) == [.seconds(10), .seconds(20), .seconds(40), .seconds(60), .seconds(60)])
        #expect(pauses.last == .seconds(60))
        #expect(rule.pause(usual: .seconds(3600)) == .seconds(3600))
        rule.succeeded()
        #expect(rule.pause(usual: .seconds(5)) == .seconds(5))
    }

    @Test func theSameFailureIsToldOnceAnHour() {
        var rule = RetryRule()
        let told = [("a", 0), ("a", 60), ("b", 61), ("b", 3600), ("b", 3661), ("a", 3662)].map {
            rule.failed($0.0, at: .seconds($0.1))
        }
        #expect(told == [true, false, true, false, true, true])
    }
}
