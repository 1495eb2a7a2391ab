import QuloudPresentation
import QuloudRooms
import QuloudServices

/// The questions of `quloud room answer` on a terminal.
struct AnswerDialogue {
    /// Shows a text, and returns the line that is typed after it.
    let ask: (String) throws -> String

    func consents(to report: RoomAnswerReport) throws -> Bool {
        try isYes(report.room.consentText + "Take part?")
    }

    func answer(to question: RoomQuestion, number: Int, of count: Int, draft: RoomAnswer?) throws -> RoomAnswer {
        var text = "\n\(number)/\(count)  \(SafeText.line(question.text))\n"
        text += question.options.enumerated().map { "  \($0 + 1)) \(SafeText.line($1))\n" }.joined()
        let rule =
            switch question.kind {
            case .single: "one number"
            case .multiple: "numbers with commas, or - for none"
            case .text: "one line, or - for none"
            }
        let prompt = rule + (draft.map { " [\(Self.text(of: $0, to: question))]" } ?? "") + ": "
        while true {
            let typed = try ask(text + prompt).stripped
            if typed.isEmpty, let draft { return draft }
            let answer = Self.answer(typed, to: question)
            guard let complaint = answer.map(question.complaint) ?? "is not one of the numbers" else {
                return answer ?? RoomAnswer()
            }
            text = typed.isEmpty ? "" : "That \(complaint).\n"
        }
    }

    func confirms(_ answers: [RoomAnswer], to questions: [RoomQuestion]) throws -> Bool {
        let lines = zip(questions, answers).map { "  \(SafeText.line($0.text))  \(Self.text(of: $1, to: $0))\n" }
        return try isYes("\nYour answers:\n" + lines.joined() + "They cannot be changed afterwards. Send them?")
    }

    /// Numbers always mean positions, even where the options are numbers themselves.
    private static func answer(_ typed: String, to question: RoomQuestion) -> RoomAnswer? {
        guard !typed.isEmpty else { return nil }
        guard typed != "-" else { return RoomAnswer() }
        guard question.kind != .text else { return RoomAnswer(text: typed) }
        let numbers = typed.split { $0 == "," || $0.isWhitespace }.map { Int($0) }
        guard numbers.contains(nil) else {
            let valid = numbers.compactMap(\.self).filter { 1...question.options.count ~= $0 }
            return !valid.isEmpty && valid.count == numbers.count ? RoomAnswer(Set(valid).sorted().map { $0 - 1 }) : nil
        }
        return question.options.position(of: typed).map { RoomAnswer([$0]) }
    }

    private static func text(of answer: RoomAnswer, to question: RoomQuestion) -> String {
        let text = answer.text + answer.choices.map { question.options[$0] }.joined(separator: ", ")
        return text.isEmpty ? "-" : SafeText.line(text)
    }

    private func isYes(_ question: String) throws -> Bool {
        ["y", "yes"].contains(try ask(question + " [y/N] ").folded)
    }
}
