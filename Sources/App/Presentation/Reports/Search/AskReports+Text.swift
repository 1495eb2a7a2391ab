import QuloudSearch

extension TextIndexReport {
    package var text: String {
        "indexed \(HumanText.count(files, "text file")) in vault \(SafeText.line(vault)) "
            + "(\(HumanText.number(read)) new or changed)"
    }
}

extension PassagesReport {
    /// The best first.
    package var text: String {
        guard !passages.isEmpty else { return "no matches in the vault" }
        return passages.map { passage in
            let lines = passage.text.split(separator: "\n").map { "  " + SafeText.line(String($0)) }
            return "\(SafeText.line(passage.path)):\n\(lines.joined(separator: "\n"))"
        }.joined(separator: "\n\n")
    }

    /// For a program that answers questions.
    package var prompt: String {
        let sources = passages.enumerated().map { "[\($0 + 1)] \($1.path)\n\($1.text)\n" }.joined(separator: "\n")
        return "Answer the question using only these passages, and cite the ones you used.\n\n"
            + "\(sources)\nQuestion: \(question)\n"
    }
}
