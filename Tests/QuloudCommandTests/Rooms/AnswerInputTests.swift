import QuloudCore
import QuloudDaemon
import QuloudRooms
import Testing

@testable import quloud

@Suite struct AnswerInputTests {
    private static let questions = [
        RoomQuestion("rooms", "How many rooms?", .single, ["3", "2", "more"]),
        RoomQuestion("gründe", "Why?\u{1B}[2J\nx = 1", .multiple, ["cost", "say \"no\" \\", "a, b"]),
        RoomQuestion("remarks", "Anything else?", .text),
    ]
    private static let answers = [RoomAnswer([1]), RoomAnswer([0, 1]), RoomAnswer(text: "one\n\"two\" \u{202E}#")]

    private func read(_ text: String, isDraft: Bool = false) throws(Failure) -> [RoomAnswer?] {
        try AnswerFile.answers(in: Array(text.utf8), named: "a.toml", to: Self.questions, isDraft: isDraft)
    }

    @Test func aTemplateReadsBackAsItsAnswers() throws {
        for answers: [RoomAnswer?] in [Self.answers, [nil, nil, nil], [nil, RoomAnswer(), RoomAnswer()]] {
            let template = AnswerFile.template(for: Self.questions, answers, isSealed: true)
            #expect(try read(template, isDraft: true) == answers)
            #expect(!template.unicodeScalars.contains { $0 == "\u{1B}" || $0 == "\u{202E}" })
        }
    }

    @Test func aFileNamesOptionsInAnyLetterCase() throws {
        let answers = try read("\u{FEFF}Rooms = 3\r\n\"GRÜNDE\" = \" Cost \"\r\nremarks = \"\"\r\n")
        #expect(answers == [RoomAnswer([0]), RoomAnswer([0]), RoomAnswer()])
    }

    @Test(arguments: [
        ("\nrooms = 1", #"a.toml:2: rooms must be chosen from: "3", "2", "more""#),
        ("rooms = [2, 3]", "a.toml:1: rooms needs exactly one option"),
        ("room = 2", "a.toml:1: room is not a known question; did you mean rooms?"),
        ("rooms = 2\nROOMS = 3", "a.toml:2: ROOMS is answered twice"),
        ("rooms = 2", "a.toml: remarks is not answered"),
        ("rooms = more", "a.toml:1: not valid TOML"),
        ("remarks = true", "a.toml:1: remarks must be a text"),
    ])
    func aMistakeIsReportedWithItsLine(text: String, message: String) throws {
        let failure = try #require(throws: Failure.self) { try read(text) }
        #expect(failure.message.contains(message))
    }

    @Test func freeTextHasALimit() throws {
        let long = "remarks = \"\(String(repeating: "x", count: RoomAnswer.textMax + 1))\""
        let failure = try #require(throws: Failure.self) { try read(long, isDraft: true) }
        #expect(failure.message.contains("is longer than 2000 bytes"))
    }

    /// Fails unless the dialogue reads exactly these lines.
    private func dialogue(_ place: Int, typing lines: [String], draft: RoomAnswer? = nil) throws -> (
        answer: RoomAnswer, shown: String
    ) {
        var (rest, shown) = (lines[...], "")
        let dialogue = AnswerDialogue { text in
            shown += text
            let line = rest.popFirst()
            return try #require(line)
        }
        let answer = try dialogue.answer(to: Self.questions[place], number: place + 1, of: 3, draft: draft)
        #expect(rest.isEmpty)
        return (answer, shown)
    }

    @Test func typedNumbersArePositions() throws {
        #expect(try dialogue(0, typing: ["3"]).answer == RoomAnswer([2]))
        #expect(try dialogue(0, typing: [" MORE "]).answer == RoomAnswer([2]))
        #expect(try dialogue(1, typing: ["3, 1 1"]).answer == RoomAnswer([0, 2]))
        #expect(try dialogue(1, typing: ["-"]).answer == RoomAnswer())
        #expect(try dialogue(2, typing: ["1, 2"]).answer == RoomAnswer(text: "1, 2"))
    }

    @Test func theDialogueAsksUntilItHasAnAnswer() throws {
        let (answer, shown) = try dialogue(0, typing: ["", "0", "4", "-", "1,2", ",", "less", "2"])
        #expect(answer == RoomAnswer([1]))
        #expect(shown.contains("That needs exactly one option.") && shown.contains("That is not one of the numbers."))
    }

    @Test func anEmptyLineKeepsTheDraft() throws {
        let (answer, shown) = try dialogue(1, typing: [""], draft: RoomAnswer([0]))
        #expect(answer == RoomAnswer([0]))
        #expect(shown.contains("[cost]") && !shown.unicodeScalars.contains("\u{1B}"))
    }

    @Test(arguments: [("y", true), (" Yes", true), ("", false), ("no", false), ("yes?", false)])
    func onlyAYesSends(typed: String, isSent: Bool) throws {
        #expect(try AnswerDialogue { _ in typed }.confirms(Self.answers, to: Self.questions) == isSent)
    }
}
