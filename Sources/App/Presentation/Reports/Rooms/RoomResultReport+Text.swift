import QuloudCore
import QuloudRooms

extension RoomResultReport {
    private static let barWidth = 20

    package var text: String {
        var facts = Facts()
        facts.add("room", "\(name) (\(shortID(room)))" + (title.isEmpty ? "" : ": \(title)"))
        facts.add("organiser", "\(organiser) (\(organiserWords.joined(separator: " ")))")
        if !isSealed { facts.add("talliers", talliers.joined(separator: ", ")) }
        facts.add("criteria", criteria.conditions)
        facts.add(
            "answers",
            "\(HumanText.number(answers)), of \(HumanText.number(matched)) who matched and \(HumanText.number(joined)) who joined"
        )
        if receiptsChecked > 0 { facts.add("receipts", "\(receiptsChecked) checked; each ballot is in the count") }
        facts.add("transcript", shortID(transcript))
        guard hasAnswers else {
            return facts.text + "\nThe answers are sealed. Only the organiser can read and count them.\n"
        }
        return facts.text + questions.map { "\n" + text(of: $0) }.joined()
    }

    package var hasAnswers: Bool { questions.contains { $0.texts != nil || $0.options.first?.count != nil } }

    /// A row for each option and each free text.
    package var csv: String {
        var rows = [["question", "text", "answer", "count", "respondent"]]
        for question in questions {
            let head = [question.id, question.text]
            rows += question.options.map {
                head + [$0.option, $0.count.map(String.init) ?? "", $0.respondents?.joined(separator: ", ") ?? ""]
            }
            rows += (question.texts ?? []).map { head + [$0.text, "1", $0.respondent] }
        }
        return rows.map { $0.map(CSVText.cell).joined(separator: ",") + "\n" }.joined()
    }

    package var shortfall: Failure? {
        guard !unreadable.isEmpty else { return nil }
        return Failure(
            .partly, "the answers of \(unreadable.joined(separator: ", ")) cannot be read, and are not counted",
            hint: "ask them directly; a sealed ballot cannot be checked when it arrives")
    }

    private func text(of question: Question) -> String {
        let heading =
            SafeText.line(question.text) + (question.kind == "multiple" ? " (several answers allowed)" : "") + "\n"
        if let texts = question.texts {
            return heading
                + texts.map { "  \(SafeText.line($0.respondent)):\n\(SafeText.lines($0.text, indent: "    | "))\n" }
                .joined()
        }
        var table = Table([("  option", .left), ("count", .right), ("share", .right), ("", .left), ("", .left)])
        let whole = max(1, answers - unreadable.count)
        for option in question.options {
            let count = option.count ?? 0
            let bar = String(repeating: "█", count: (count * Self.barWidth + whole - 1) / whole)
            table.add([
                "  " + option.option, HumanText.number(count), HumanText.percent(count, of: whole), bar,
                option.respondents?.joined(separator: ", ") ?? "",
            ])
        }
        return heading + table.text
    }
}
