import QuloudServices
import Testing

@Suite struct DurationTextTests {
    @Test(
        arguments: [
            ("0", 0), ("0s", 0), ("90s", 90), ("15m", 900), ("6min", 360), ("12h", 43_200), ("1 h", 3600),
            ("1.5h", 5400), ("1,5 hours", 5400), ("1h30m", 5400), ("1 hour, 30 minutes", 5400), ("1d2h", 93_600),
        ] as [(String, Int)])
    func shortDurationsAreRead(text: String, seconds: Int) throws {
        #expect(try DurationText.read(text) == Duration.seconds(seconds))
    }

    @Test(
        arguments: [
            ("30d", 30), ("30D", 30), ("7 days", 7), ("2w", 14), ("6mo", 180), ("6 months", 180), ("1y", 365),
            // As in restic, "m" beside years or days means months.
            ("2y5m7d", 887), ("1y6m", 545), ("6m1d", 181),
        ] as [(String, Int)])
    func longDurationsAreRead(text: String, days: Int) throws {
        let expected = Duration.seconds(days * 86_400)
        #expect(try DurationText.read(text) == expected)
    }

    @Test(arguments: [
        "", "s", "30", "30x", "-1d", "+1d", "1.5s", "2h1d", "1h1h", "9223372036854775807d", "٣d", "mo", "6mi",
    ])
    func otherTextIsRefused(text: String) { #expect(throws: InputProblem.self) { try DurationText.read(text) } }

    @Test func aLoneMNamesBothReadings() {
        let readings = #"could mean minutes or months: write "6min" or "6mo""#
        let problem = #expect(throws: InputProblem.self) { try DurationText.read("6M") }
        #expect(problem?.complaint == readings)
        #expect(DurationText.ambiguity(of: "6m") == "\"6m\" \(readings)")
        for text in ["6min", "6mo", "1h30m", "0m", "soon"] { #expect(DurationText.ambiguity(of: text) == nil) }
    }

    @Test func spellingDoesNotMatter() throws {
        let units: [(spellings: [String], seconds: Int)] = [
            (["min", "mins", "minutes"], 60), (["h", "hr", "hours"], 3600), (["d", "day", "days"], 86_400),
            (["w", "wk", "weeks"], 604_800), (["mo", "months"], 2_592_000), (["y", "yrs", "year"], 31_536_000),
        ]
        let typist = Typist(seed: 3)
        for _ in 0..<1000 {
            let (unit, quarters) = (typist.pick(units), typist.int(in: 0..<4000))
            let text = typist.typing(quarters: quarters, unit.spellings)
            let expected = Duration.seconds(quarters * unit.seconds / 4)
            #expect(try DurationText.read(text) == expected, "\(text)")
        }
    }

    @Test func writtenDurationsReadBack() throws {
        let typist = Typist(seed: 4)
        for _ in 0..<1000 {
            let seconds: Int = typist.int(in: 0..<5000) * typist.pick([1, 60, 3600, 86_400])
            let duration = Duration.seconds(seconds)
            #expect(try DurationText.read(DurationText.text(duration)) == duration)
        }
    }
}
