import QuloudCore
import QuloudServices
import Testing

@Suite struct ScheduleTextTests {
    private func runs(of text: String) throws -> [Timestamp] {
        let schedule = try Schedule(text)
        var moment = Timestamp(seconds: 1_790_000_000)
        return (0..<8).map { _ in
            moment = schedule.next(after: moment)
            return moment
        }
    }

    @Test(arguments: [
        ("2:30", "30 2 * * *"), ("Daily 2:30am", "30 2 * * *"), ("daily at 02:30", "30 2 * * *"),
        ("daily", "30 2 * * *"), ("@daily", "0 0 * * *"), ("@weekly", "0 0 * * 0"), ("every hour", "0 * * * *"),
        ("every day at 6 p.m.", "0 18 * * *"), ("daily 12am", "0 0 * * *"), ("weekdays at noon", "0 12 * * 1-5"),
        ("sat-sun", "30 2 * * 0,6"), ("fri-mon 03:00", "0 3 * * 0,1,5,6"), ("Mon to Fri 18:00", "0 18 * * 1-5"),
        ("Mondays and Thursdays at 3am", "0 3 * * 1,4"), ("every 6 hours", "every 360min"), ("Every 15M", "every 900s"),
    ])
    func schedulesAreRead(text: String, clean: String) throws { #expect(try runs(of: text) == runs(of: clean)) }

    @Test(arguments: ["monsoon 03:00", "daily 13pm", "daily 2", "daily 02:30:15", "@reboot", "at", "monthly 1 4:00"])
    func otherTextIsRefused(text: String) {
        let problem = #expect(throws: InputProblem.self) { try Schedule(text) }
        #expect(problem?.complaint.hasPrefix("is not a schedule") == true)
    }

    @Test func spellingDoesNotMatter() throws {
        let days: [(spellings: [String], field: String)] = [
            (["daily", "every day", "nightly"], "*"), (["weekdays", "mon-fri", "monday to friday"], "1-5"),
            (["weekends", "sat-sun", "sat, sun"], "0,6"), (["tue", "on tuesdays", "every tuesday"], "2"),
        ]
        let typist = Typist(seed: 6)
        for _ in 0..<200 {
            let (day, hour, minute) = (typist.pick(days), typist.int(in: 0..<24), typist.int(in: 0..<60))
            let text = typist.typing("\(typist.pick(day.spellings)) \(typist.clock(hour, minute))")
            let clean = "\(minute) \(hour) * * \(day.field)"
            #expect(try runs(of: text) == runs(of: clean), "\(text)")
        }
    }
}
