import Glibc
import QuloudCore
import QuloudServices
import QuloudSystem
import Testing

/// Each test has a process of its own, because the time zone belongs to the whole process.
@Suite struct TimeZoneTests {
    @Test func aDailyBackupRunsOnceWhenTheClocksGoBack() async {
        await #expect(processExitsWith: .success) {
            try CentralEurope().expect(
                "daily 02:30", after: "2026-10-24T12:00:00Z", runsAt: ["2026-10-25T00:30:00Z", "2026-10-26T01:30:00Z"])
        }
    }

    @Test func aDailyBackupRunsOnceWhenTheClocksGoForward() async {
        await #expect(processExitsWith: .success) {
            try CentralEurope().expect(
                "daily 02:30", after: "2026-03-28T12:00:00Z", runsAt: ["2026-03-29T01:30:00Z", "2026-03-30T00:30:00Z"])
        }
    }

    @Test func anHourlyBackupGoesOnThroughBothChanges() async {
        await #expect(processExitsWith: .success) { try CentralEurope().expectEveryHour() }
    }

    @Test func timesWithoutAZoneAreLocal() async {
        await #expect(processExitsWith: .success) { try CentralEurope().expectLocalTimes() }
    }
}

/// Moves the process to a zone whose clocks change on 29 March and 25 October 2026, at 01:00 UTC.
struct CentralEurope {
    init() {
        setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1)
        tzset()
    }

    private func moment(_ text: String) throws -> Timestamp { try #require(EventTime.parse(Array(text.utf8))) }

    func expect(_ text: String, after start: String, runsAt times: [String]) throws {
        let schedule = try Schedule(text)
        var last = try moment(start)
        for time in times {
            last = schedule.next(after: last)
            #expect(try moment(time) == last)
        }
    }

    func expectEveryHour() throws {
        for day in ["2026-03-29", "2026-10-25"] {
            try expect("hourly", after: "\(day)T00:00:00+01:00", runsAt: (0..<5).map { "\(day)T0\($0):00:00Z" })
        }
    }

    func expectLocalTimes() throws {
        let events = [
            "2026-12-01 14:00:00": "2026-12-01T13:00:00Z", "2026-07-01T14:00": "2026-07-01T12:00:00Z",
            "2026-12-01 14:00:00,250": "2026-12-01T13:00:00.25Z", "2026-12-01T14:00:00Z": "2026-12-01T14:00:00Z",
        ]
        for (text, universal) in events {
            let expected = try moment(universal)
            #expect(WallTime.eventTime(Array(text.utf8)) == expected, "\(text)")
        }
        for text in ["2026-12-01", "14:00", "yesterday"] { #expect(WallTime.eventTime(Array(text.utf8)) == nil) }
        let (start, end) = (try moment("2026-10-24T22:00:00Z"), try moment("2026-10-25T23:00:00Z"))
        let longestDay = try WallTime.span("yesterday", now: end)
        #expect(longestDay.lowerBound == start && longestDay.upperBound == end)
    }
}
