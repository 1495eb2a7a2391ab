import QuloudCore
import QuloudServices
import QuloudSystem
import Testing

@Suite struct WallTimeTests {
    private var now: Timestamp { november(3, 20, 0) }

    private func november(_ day: Int, _ hour: Int, _ minute: Int) -> Timestamp {
        Timestamp(seconds: LocalTime.seconds(year: 2026, month: 11, day: day, hour: hour, minute: minute))
    }

    @Test(arguments: [
        ("yesterday", 2), ("Today", 3), ("tomorrow", 4), ("2026-11-01", 1), ("2026/11/1", 1), ("1.11.2026", 1),
        ("1 Nov 2026", 1), ("November 1, 2026", 1), ("13/11/2026", 13), ("11/13/2026", 13), ("11/11/2026", 11),
    ])
    func aDateIsAWholeDay(text: String, day: Int) throws {
        let expected = november(day, 0, 0)..<november(day + 1, 0, 0)
        #expect(try WallTime.span(text, now: now) == expected)
    }

    @Test(
        arguments: [
            ("yesterday 14:00", 2, 14, 0), ("yesterday noon", 2, 12, 0), ("14:30", 3, 14, 30), ("2pm", 3, 14, 0),
            ("2026-11-01T09:30", 1, 9, 30), ("1 Nov 2026 at 9:30 PM", 1, 21, 30),
        ] as [(String, Int, Int, Int)])
    func aTimeOfDayIsAWholeMinute(text: String, day: Int, hour: Int, minute: Int) throws {
        let expected = november(day, hour, minute)..<november(day, hour, minute + 1)
        #expect(try WallTime.span(text, now: now) == expected)
    }

    @Test(arguments: [
        "2026-11-01T14:30:00Z", "2026-11-01t14:30z", "2026-11-01 14:30 UTC", "2026-11-01 15:30 +01:00",
        "2026-11-01T09:30-05", "2026-11-01T20:00:00+0530", "1793543400",
    ])
    func aZoneIsHonoured(text: String) throws {
        let expected = Timestamp(seconds: LocalTime.wallSeconds(year: 2026, month: 11, day: 1, hour: 14, minute: 30))
        #expect(try WallTime.span(text, now: now).lowerBound == expected)
    }

    @Test(
        arguments: [("now", 0, 0), ("2 hours ago", -2, -2), ("in 3h", 3, 3), ("1d", -24, 24)] as [(String, Int, Int)])
    func aDistanceCountsFromNow(text: String, hoursBack: Int, hoursAhead: Int) throws {
        let (past, future) = (try WallTime.span(text, now: now, .past), try WallTime.span(text, now: now, .future))
        let (back, ahead) = (Duration.seconds(hoursBack * 3600), Duration.seconds(hoursAhead * 3600))
        #expect(past.isEmpty && future.isEmpty)
        #expect(past.lowerBound.since(now) == back)
        #expect(future.lowerBound.since(now) == ahead)
    }

    @Test(arguments: ["", "soon", "25:00", "2027-02-29", "2026-13-01", "1/11/26", "today UTC", "ago", "5000y ago"])
    func otherTextIsRefused(text: String) { #expect(throws: InputProblem.self) { try WallTime.span(text, now: now) } }

    @Test(arguments: [
        ("01/02/2026", #"could mean 1 February or 2 January: write "2026-02-01" or "2026-01-02""#),
        ("6M ago", #"could mean minutes or months: write "6min" or "6mo""#),
    ])
    func anAmbiguousTimeNamesBothReadings(text: String, complaint: String) {
        let problem = #expect(throws: InputProblem.self) { try WallTime.span(text, now: now) }
        #expect(problem?.complaint == complaint)
    }

    @Test func spellingDoesNotMatter() throws {
        let months = ["Jan", "February", "Mar", "April", "May", "June", "Jul", "August", "Sept.", "Oct", "Nov", "Dec"]
        let typist = Typist(seed: 7)
        for _ in 0..<500 {
            let (year, month, day) = (typist.int(in: 1990..<2100), typist.int(in: 1..<13), typist.int(in: 1..<29))
            let (hour, minute, name) = (typist.int(in: 0..<24), typist.int(in: 0..<60), months[month - 1])
            let dates: [String] = [
                "\(year)-\(month)-\(day)", "\(year)/\(month)/\(day)", "\(day).\(month).\(year)",
                "\(day) \(name) \(year)", "\(name) \(day), \(year)",
            ]
            let text = typist.typing("\(typist.pick(dates)) \(typist.clock(hour, minute))")
            let seconds = LocalTime.seconds(year: year, month: month, day: day, hour: hour, minute: minute)
            #expect(try WallTime.span(text, now: now).lowerBound == Timestamp(seconds: seconds), "\(text)")
        }
    }
}
