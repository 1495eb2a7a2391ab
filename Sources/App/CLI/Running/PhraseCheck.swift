import QuloudDaemon
import QuloudSystem

/// Asks for a few words of a new recovery phrase, to find out whether it was written down correctly.
enum PhraseCheck {
    private static let asked = 3

    /// Only where somebody sits at a terminal and has just seen the phrase.
    static func run(_ words: [String]?, _ session: Session) async {
        guard let words, !session.options.json, !session.options.quiet, StandardStream.output.isTerminal,
            Terminal.isInput
        else { return }
        let numbers = words.indices.shuffled().prefix(asked).map { $0 + 1 }.sorted()
        let isConfirmed = await BlockingPool(label: "quloud.words", width: 1).run {
            (try? check(words, numbers: numbers) { try Terminal.ask($0) }) ?? false
        }
        if isConfirmed { return session.output.note("those words are correct") }
        session.output.warning("the recovery phrase was not checked; run `quloud key show` to see it again")
    }

    /// - Returns: false if the user skipped the check.
    static func check(_ words: [String], numbers: [Int], _ ask: (String) throws -> String) rethrows -> Bool {
        var preface = "\nWrite the phrase down now. To check your copy, enter these words from it (Enter skips).\n"
        for number in numbers {
            while true {
                let typed = TypedWords.parse(try ask("\(preface)word \(number): "))
                if typed.isEmpty { return false }
                if typed == [words[number - 1]] { break }
                preface = "that is not word \(number); compare your copy with the phrase above, and correct it\n"
            }
            preface = ""
        }
        return true
    }
}
