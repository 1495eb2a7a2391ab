import QuloudCore
import QuloudSearch

extension TextIndexReport {
    private static let shownMax = 20

    /// - Parameter namesAll: does not stop after the first skipped files.
    package func text(namesAll: Bool) -> String {
        let of = owner.map { " of \(SafeText.line($0))" } ?? ""
        var lines = [
            "indexed \(HumanText.count(files, "text file")) in vault \(SafeText.line(vault))\(of) (\(HumanText.number(read)) new or changed)"
        ]
        if embedded > 0 { lines.append("\(HumanText.count(embedded, "passage")) can be found by meaning") }
        guard skippedCount > 0 else { return lines.joined(separator: "\n") }
        let shown = skipped.prefix(namesAll ? .max : Self.shownMax)
        lines.append("skipped \(HumanText.count(skippedCount, "file")):")
        lines += shown.map { "  \(SafeText.line($0.path)): \(SafeText.line($0.reason))" }
        if skippedCount > shown.count {
            lines.append(
                "  and \(HumanText.number(skippedCount - shown.count)) more"
                    + (namesAll ? "" : "; --verbose names them"))
        }
        return lines.joined(separator: "\n")
    }
}

extension PassagesReport {
    package func age(of vault: String, _ time: TimeText) -> String {
        guard let indexedAt, let backedUpAt else {
            return "the index may be old or incomplete; run `quloud vault index \(Wording.argument(vault))`"
        }
        return "searched the backup of \(time.date(backedUpAt)), as indexed on \(time.date(indexedAt))"
    }

    /// The answer with its sources, or else the passages, the best first.
    package var text: String {
        guard !passages.isEmpty else { return "no matches in the vault" }
        if let answer {
            let sources = passages.enumerated().map { "[\($0 + 1)] \(SafeText.line($1.path))" }
            return SafeText.lines(answer) + "\n\nSources:\n" + sources.joined(separator: "\n")
        }
        return passages.map { "\(SafeText.line($0.path)):\n\(SafeText.lines($0.text, indent: "  "))" }.joined(
            separator: "\n\n")
    }
}

extension [AskedQuestion] {
    package func text(_ time: TimeText) -> String {
        map { asked in
            var seen: Set<String> = []
            let files = asked.files.filter { seen.insert($0).inserted }.map { "  from \(SafeText.line($0))" }
            let answer = asked.answer.map { [SafeText.lines($0, indent: "  ")] } ?? []
            return (["\(time.date(asked.at))  \(SafeText.line(asked.question))"] + answer + files).joined(
                separator: "\n") + "\n"
        }.joined(separator: "\n")
    }
}
