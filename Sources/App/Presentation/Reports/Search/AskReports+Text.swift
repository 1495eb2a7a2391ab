import QuloudSearch

extension TextIndexReport {
    package var text: String {
        "\(HumanText.count(files, "text")) of vault \(SafeText.line(vault)) can be searched here; \(HumanText.number(read)) of them "
            + "are new or changed"
    }
}

extension PassagesReport {
    /// The best first.
    package var text: String {
        guard !passages.isEmpty else { return "the vault says nothing of that" }
        return passages.map { passage in
            let lines = passage.text.split(separator: "\n").map { "  " + SafeText.line(String($0)) }
            return "\(SafeText.line(passage.path)):\n\(lines.joined(separator: "\n"))"
        }.joined(separator: "\n\n")
    }

    /// For a program that answers questions.
    package var prompt: String {
        let sources = passages.enumerated().map { "[\($0 + 1)] \($1.path)\n\($1.text)\n" }.joined(separator: "\n")
        return
            "Answer the question from these passages alone, and name those that you used.\n\n\(sources)\nQuestion: \(question)\n"
    }
}
