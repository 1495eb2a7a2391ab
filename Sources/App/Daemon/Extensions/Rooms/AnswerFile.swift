import QuloudCore
import QuloudRooms

/// The file that `quloud room answer` takes from a script: a TOML key for each question.
package enum AnswerFile {
    /// Throws what is wrong whatever the questions are, so that the host is not told of a match in vain.
    package static func check(_ bytes: [UInt8], named name: String) throws(Failure) {
        _ = try WrittenFile(bytes, named: name)
    }

    /// - Parameter isDraft: questions may be left out, and are nil then.
    package static func answers(in bytes: [UInt8], named name: String, to questions: [RoomQuestion], isDraft: Bool)
        throws(Failure) -> [RoomAnswer?]
    {
        var file = try WrittenFile(bytes, named: name)
        var answers = [RoomAnswer?](repeating: nil, count: questions.count)
        for entry in file.entries {
            guard entry.path.count == 1, let place = questions.map(\.id).position(of: entry.path[0]) else {
                file.complain(ofUnknown: entry, among: questions.map(\.id), called: "question")
                continue
            }
            if answers[place] != nil { file.complain(entry.path, "is answered twice") }
            answers[place] = answer(entry, to: questions[place], in: &file) ?? RoomAnswer()
        }
        for (question, answer) in zip(questions, answers) where answer == nil && !isDraft {
            file.complain([question.id], "is not answered")
        }
        try file.finish(hint: "`quloud room answer NAME --template` prints the questions as a file to fill in")
        return answers
    }

    /// A file with the answers so far, and the others as comments.
    package static func template(for questions: [RoomQuestion], _ answers: [RoomAnswer?], isSealed: Bool) -> String {
        var lines = isSealed ? ["# The organiser will read these answers, and know that they are yours.", ""] : []
        for (place, question) in questions.enumerated() {
            let answer = answers.indices.contains(place) ? answers[place] : nil
            let chosen = (answer?.choices ?? []).map { quoted(question.options[$0]) }
            let (rule, value) =
                switch question.kind {
                case .single: ("One of: ", chosen.first ?? "\"\"")
                case .multiple: ("Any of: ", "[\(chosen.joined(separator: ", "))]")
                case .text: ("Free text.", quoted(answer?.text ?? ""))
                }
            let key = question.id.allSatisfy(\.isASCII) ? question.id : quoted(question.id)
            let text = quoted(question.text).dropFirst().dropLast()
            let options = question.options.map(quoted).joined(separator: ", ")
            let mark = answer == nil ? "# " : ""
            lines += ["# \(text)", "# \(rule)\(options)", "\(mark)\(key) = \(value)", ""]
        }
        return lines.joined(separator: "\n")
    }

    private static func answer(_ entry: WrittenFile.Entry, to question: RoomQuestion, in file: inout WrittenFile)
        -> RoomAnswer?
    {
        var answer = RoomAnswer()
        if question.kind == .text {
            answer.text = file.text(entry) ?? ""
        } else {
            let chosen = (file.texts(entry) ?? []).map(question.options.position)
            guard !chosen.contains(nil) else {
                file.complain(
                    entry.path, "must be chosen from: \(question.options.map(quoted).joined(separator: ", "))")
                return nil
            }
            answer.choices = Set(chosen.compactMap(\.self)).sorted()
        }
        if let complaint = question.complaint(about: answer) { file.complain(entry.path, complaint) }
        return answer
    }

    /// The text is the organiser's, and is printed on a terminal.
    private static func quoted(_ text: String) -> String {
        let escaped = text.unicodeScalars.map { scalar -> String in
            guard !scalar.isPlain else {
                return "\"\\".unicodeScalars.contains(scalar) ? "\\\(scalar)" : String(scalar)
            }
            let hex = String(scalar.value, radix: 16)
            return "\\U" + String(repeating: "0", count: 8 - hex.count) + hex
        }
        return "\"\(escaped.joined())\""
    }
}
