import QuloudCore
import QuloudSystem
import Testing

@testable import QuloudServices

@Suite struct RateRuleTests {
    private static func at(_ hour: Int, _ minute: Int = 0) -> Timestamp {
        Timestamp(seconds: LocalTime.seconds(year: 2026, month: 12, day: 18, hour: hour, minute: minute))
    }

    @Test func theFirstLineWhoseHoursItIsCounts() throws {
        let rule = try RateRule(["08:00-18:00 2 Mbit/s", "22:00-06:00 none", "20Mbit/s"])
        #expect(rule.rate(at: Self.at(8)) == 250_000 && rule.rate(at: Self.at(17, 59)) == 250_000)
        #expect(rule.rate(at: Self.at(18)) == 2_500_000 && rule.rate(at: Self.at(7, 59)) == 2_500_000)
        #expect(rule.rate(at: Self.at(23)) == nil && rule.rate(at: Self.at(5, 59)) == nil)
        #expect(RateRule().rate(at: Self.at(1)) == nil)
        #expect(try RateRule(["08:00-24:00 1 MiB/s"]).rate(at: Self.at(23, 59)) == 1_048_576)
        #expect(try RateRule(["08:00-09:00 1 MiB/s"]).rate(at: Self.at(23)) == nil)
    }

    @Test(arguments: [
        "", "fast", "2", "2M", "0 Mbit/s", "8-18 2 Mbit/s", "08:00 2 Mbit/s", "25:00-26:00 none", "-1 MB/s",
    ])
    func nonsenseIsNoRate(text: String) { #expect(throws: InputProblem.self) { try RateRule([text]) } }

    @Test(arguments: ["9:00-17:00 2 Mbps", "09:00 – 17:00 2 Mbit", "9am-5pm 2 Mb/s", "9 AM - 5 PM 250 kB per second"])
    func hoursAreReadAsPeopleTypeThem(text: String) throws {
        #expect(try RateRule([text]) == RateRule(["09:00-17:00 2 Mbit/s"]))
    }

    @Test func aDoubtfulRateIsFoundBehindItsHours() {
        #expect(RateRule.doubt(about: "09:00-17:00 2 mb/s") != nil)
        #expect(RateRule.doubt(about: "09:00-17:00 2 MB/s") == nil)
    }
}
