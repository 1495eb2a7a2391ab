import QuloudCore
import QuloudDaemon
import QuloudRooms
import Testing

@Suite struct DefinitionFileTests {
    /// 2027-01-15 UTC.
    private static let now = Timestamp(milliseconds: 1_800_000_000_000)
    private static let lines = [
        #"name = "heating""#, "min_answers = 2", "", "[attributes]", #"fuel = ["gas", "oil"]"#, "[criteria]",
        #"fuel = "gas""#, "[questions.switch]", #"text = "Will you?""#, #"options = ["yes", "no"]"#, "",
    ]

    private func plan(_ text: String) throws(Failure) -> RoomPlan {
        try DefinitionFile.plan(in: Array(text.utf8), named: "r.toml", now: Self.now)
    }

    private func text(_ changes: [Int: String]) -> String {
        Self.lines.enumerated().map { changes[$0 + 1] ?? $1 }.joined(separator: "\n")
    }

    @Test func theExampleIsARoom() throws {
        let plan = try plan(DefinitionFile.example)
        #expect(plan.terms.profile == "household" && plan.terms.minimum == 5)
        #expect(plan.terms.schema.map(\.name) == ["age", "heating"])
        #expect(plan.criteria == [Attribute("heating", ["gas", "oil"])])
        #expect(plan.questions.map(\.id) == ["switch", "obstacles"])
        #expect(plan.questions.map(\.kind) == [.single, .multiple])
    }

    @Test func aFileFromWindowsMeansTheSame() throws {
        let windows = "\u{FEFF}" + Self.lines.joined(separator: "\r\n")
        #expect(try plan(windows) == plan(text([:])))
        #expect(try plan(windows).terms.profile == "heating")
    }

    @Test func deadlinesAreDatesOrDurations() throws {
        #expect(try plan(text([3: #"join_until = "1h""#])).terms.joinUntil == 1_800_003_600_000)
        let (bare, quoted) = (text([3: "join_until = 2027-02-01 # soon"]), text([3: #"join_until = "2027-02-01""#]))
        #expect(try plan(bare) == plan(quoted))
    }

    @Test func sealedAnswersAllowFreeText() throws {
        #expect(try plan(text([3: #"answers = "Sealed""#, 10: ""])).questions.map(\.kind) == [.text])
    }

    private static let mistakes: [(line: Int, written: String, message: String)] = [
        (1, #"name = "two words""#, ":1: name must have only letters"),
        (1, "name = heating", ":1: not valid TOML"),
        (1, "", ": name is missing"),
        (2, "min_answers = 0", ":2: min_answers must be a number from 1 to 2000"),
        (2, "min_answer = 2", ":2: min_answer is not a known key; did you mean min_answers?"),
        (3, #"pin = "yes""#, ":3: pin must be true or false"),
        (3, #"answers = "open""#, #":3: answers must be "tallied" or "sealed""#),
        (3, #"title = "a\nb""#, ":3: title has a line break"),
        (3, #"join_until = "2020-01-01""#, ":3: join_until is in the past"),
        (3, #"join_until = "01/02/2030""#, #":3: join_until "01/02/2030" could mean"#),
        (3, "join_until = \"2d\"\nanswer_until = \"1d\"", ":4: answer_until must be later"),
        (3, #"filter = "north""#, ":3: filter must be written as a table"),
        (3, "[filter]\nfuel = \"gas\"", ":4: filter.fuel is public"),
        (5, #"fuel = ["gas", "Gas"]"#, #":5: attributes.fuel has "Gas" twice"#),
        (5, "fuel = []", ":5: attributes.fuel needs at least one value"),
        (5, "fuel = [true]", ":5: attributes.fuel must be a list of texts"),
        (7, #"fuel = "coal""#, #":7: criteria.fuel has "coal""#),
        (7, #"age = "60+""#, ":7: criteria.age is not in [attributes]"),
        (9, "", ":8: questions.switch.text is missing"),
        (10, #"options = ["yes"]"#, ":10: questions.switch.options needs at least two"),
        (10, "", ":8: questions.switch.options is missing; free text needs"),
        (11, "multiples = true", ":11: questions.switch.multiples is not a known key; did you mean multiple?"),
    ]

    @Test(arguments: mistakes) func aMistakeIsReportedWithItsLine(line: Int, written: String, message: String) throws {
        let failure = try #require(throws: Failure.self) { try plan(text([line: written])) }
        #expect(failure.kind == .usage)
        #expect(failure.message.contains("r.toml" + message))
    }

    @Test func allMistakesAreReportedAtOnce() throws {
        let failure = try #require(throws: Failure.self) { try plan(text([2: "min_answers = 0", 7: #"fuel = "x""#])) }
        #expect(failure.message.contains("r.toml:2:") && failure.message.contains("r.toml:7:"))
    }
}
