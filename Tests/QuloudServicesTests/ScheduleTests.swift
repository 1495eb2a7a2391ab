import Glibc
import QuloudCore
import QuloudSystem
import Testing

@testable import QuloudServices

@Suite struct ScheduleTests {
    private static func time(_ text: String) -> Timestamp {
        let parts = text.split(whereSeparator: { "-T:".contains($0) }).compactMap { Int($0) }
        return Timestamp(
            seconds: LocalTime.seconds(year: parts[0], month: parts[1], day: parts[2], hour: parts[3], minute: parts[4])
        )
    }

    /// 2026-12-18 is a Friday.
    @Test(arguments: [
        ("daily 02:30", "2026-12-18T02:29", "2026-12-18T02:30"),
        ("daily 02:30", "2026-12-18T02:30", "2026-12-19T02:30"),
        ("hourly", "2026-12-31T23:10", "2027-01-01T00:00"),
        ("weekdays 12:00", "2026-12-18T12:00", "2026-12-21T12:00"),
        ("weekends 9:15", "2026-12-18T12:00", "2026-12-19T09:15"),
        ("monday 03:00", "2026-12-18T12:00", "2026-12-21T03:00"),
        ("tue,thursday 03:00", "2026-12-18T12:00", "2026-12-22T03:00"),
        ("monthly 04:00", "2026-12-18T12:00", "2027-01-01T04:00"),
        ("yearly 04:00", "2026-12-18T12:00", "2027-01-01T04:00"),
        ("every 6h", "2026-12-18T12:00", "2026-12-18T18:00"),
        ("*/15 8-17 * * 1-5", "2026-12-18T17:50", "2026-12-21T08:00"),
        ("0 0 29 2 *", "2026-12-18T12:00", "2028-02-29T00:00"),
        // Of day and weekday, one is enough.
        ("0 0 1 * mon", "2026-12-22T00:00", "2026-12-28T00:00"),
        ("0 0 1 * mon", "2026-12-28T00:00", "2027-01-01T00:00"),
    ])
    func comesNext(text: String, after: String, next: String) throws {
        let schedule = try Schedule(text)
        #expect(schedule.next(after: Self.time(after)) == Self.time(next))
    }

    @Test(arguments: [
        "", "daily 25:00", "daily 2:3", "sometimes", "every", "every 6", "every 1s", "0 0 30 2 *", "0 0 * *",
        "61 * * * *",
        "5-1 * * * *", "*/0 * * * *", "daily 02:30 03:30", "hourly 02:00", "every 99999d",
    ])
    func nonsenseIsNoSchedule(text: String) { #expect(throws: InputProblem.self) { try Schedule(text) } }

    /// Five nights missed are one backup, made at once; a clock that was ahead puts nothing off.
    @Test func whatWasMissedIsMadeUpForOnce() throws {
        let schedule = try Schedule("daily 02:30")
        let now = Self.time("2026-12-18T12:00")
        #expect(DueRule().next(schedule, now: now) == now)
        #expect(DueRule(newest: Self.time("2026-12-13T02:30")).next(schedule, now: now) <= now)
        #expect(DueRule(newest: now).next(schedule, now: now) == Self.time("2026-12-19T02:30"))
        // By more than the scheduler's random delay.
        let afterWrongClock = DueRule(newest: Self.time("2031-01-01T00:00")).next(schedule, now: now)
        #expect(now.since(afterWrongClock) > .seconds(120))
    }

    @Test func whatFailedIsTriedLessAndLessOften() throws {
        let schedule = try Schedule("daily 02:30")
        let now = Self.time("2026-12-18T12:00")
        var rule = DueRule(newest: Self.time("2026-12-13T02:30"), failures: 1, lastFailure: now)
        #expect(rule.next(schedule, now: now) == now.advanced(by: .seconds(300)))
        rule.failures = 50
        #expect(rule.next(schedule, now: now) == now.advanced(by: .seconds(3600)))
        rule.lastFailure = Self.time("2031-01-01T00:00")
        #expect(rule.next(schedule, now: now) <= now)
    }
}
