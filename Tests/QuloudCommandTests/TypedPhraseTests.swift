import QuloudDaemon
import QuloudSystem
import Testing

@testable import quloud

/// Recovery phrases as people copy them from paper.
@Suite struct TypedPhraseTests {
    private let words = """
        abandon ability able about above absent absorb abstract absurd abuse access accident \
        account accuse achieve acid acoustic acquire across act action actor actress actual
        """.split(separator: " ").map(String.init)

    /// Answers questions from a script, and records them.
    private final class Typist {
        private var answers: ArraySlice<String>
        private(set) var questions: [String] = []

        init(_ answers: [String]) { self.answers = answers[...] }

        func answer(_ question: String) throws -> String {
            questions.append(question)
            guard let answer = answers.popFirst() else { throw TerminalError.ended }
            return answer
        }
    }

    /// A sheet with two columns.
    private func rows(of words: [String]) -> [String] {
        (0..<12).map { (row: Int) in "\(row + 1). \(words[row])    \(row + 13). \(words[row + 12])" }
    }

    @Test(arguments: [
        "Zoo, able, action.", "\"zoo able action\"", "“zoo” ‘able’ (action)", "zoo-able-action", "zoo; able; action!",
        "ZOO ABLE ACTI", "1:zoo 2:able 3:action", "3) action 1) zoo 2) able", "\u{FEFF}zoo\u{A0}able\r\naction\r\n",
    ])
    func punctuationAndNumberingDoNotMatter(text: String) {
        #expect(TypedWords.parse(text) == ["zoo", "able", "action"])
    }

    @Test func fourLettersAreEnough() {
        let stems = words.map { String($0.prefix(4)) }.joined(separator: " ")
        #expect(TypedWords.parse(stems) == words)
        #expect(TypedWords.parse("aba") == ["aba"])
    }

    @Test func columnsThatAreReadRowByRowAreSorted() {
        #expect(TypedWords.parse(rows(of: words).joined(separator: "\n")) == words)
    }

    @Test(arguments: ["2 zoo 2 able 1 art", "5 zoo 3 able 4 art", "3 zoo able 1 art"])
    func numbersThatDoNotCountTheWordsAreIgnored(text: String) {
        #expect(TypedWords.parse(text) == ["zoo", "able", "art"])
    }

    @Test func thePromptTakesNumberedRowsAndNamesATypoByItsNumber() throws {
        var wrong = words
        wrong[13] = "acusse"
        var answers = rows(of: wrong)
        answers.insert("accuse", at: 2)
        let typist = Typist(answers)
        let typed = try WordsInput.asking { try typist.answer($0) }
        #expect(typed == words)
        #expect(typist.questions.count == 13)
        #expect(typist.questions[2].hasPrefix("word 14 is not in the word list"))
    }

    private func check(_ answers: [String]) throws -> (isConfirmed: Bool, questions: [String]) {
        let typist = Typist(answers)
        let isConfirmed = try PhraseCheck.check(words, numbers: [1, 7, 24]) { try typist.answer($0) }
        return (isConfirmed, typist.questions)
    }

    @Test func theCheckAsksForEachNumberOnce() throws {
        let (isConfirmed, questions) = try check(["Abandon.", "abso", " actual "])
        #expect(isConfirmed)
        #expect(questions[0].contains("Write the phrase down"))
        #expect(questions[0].hasSuffix("word 1: "))
        #expect(Array(questions.dropFirst()) == ["word 7: ", "word 24: "])
    }

    @Test func aWrongWordIsAskedForAgainWithoutBeingShown() throws {
        let (isConfirmed, questions) = try check(["abandon", "absent", "absorb able", "absorb", "actual"])
        #expect(isConfirmed)
        #expect(questions.map { $0.hasPrefix("that is not word 7") } == [false, false, true, true, false])
        #expect(!questions.joined().contains("absorb"))
    }

    @Test func anEmptyAnswerSkipsTheCheck() throws {
        let (isConfirmed, questions) = try check(["abandon", ""])
        #expect(!isConfirmed)
        #expect(questions.count == 2)
    }
}
