/// What a language model is asked: pure. Reruns of jobs depend on the exact text.
package enum Prompt {
    package static func text(_ question: String, _ passages: [Passage], after earlier: AskedQuestion? = nil) -> String {
        let sources = passages.enumerated().map { "[\($0 + 1)] \($1.path)\n\($1.text)\n" }.joined(separator: "\n")
        let before = earlier.map {
            "Earlier question: \($0.question)\n" + ($0.answer.map { "Earlier answer: \($0)\n" } ?? "")
        }
        return "Answer the question using only these passages, and cite the ones you used.\n\n"
            + "\(sources)\n\(before ?? "")Question: \(question)\n"
    }

    /// An answer that reached the limit on its tokens says so.
    package static func cutOff(_ answer: String, at tokens: Int) -> String { "\(answer) [cut off at \(tokens) tokens]" }

    /// The first passages that should fit into so many tokens with the question; at least one.
    package static func fitting(
        _ passages: [Passage], _ question: String, after earlier: AskedQuestion? = nil, tokens: Int
    ) -> [Passage] {
        var fitting = passages
        while fitting.count > 1, estimatedTokens(text(question, fitting, after: earlier)) > tokens {
            fitting.removeLast()
        }
        return fitting
    }

    /// The estimate of release 0.3, for reruns of its jobs: two bytes a token.
    package static func fittingByBytes(_ passages: [Passage], tokens: Int) -> [Passage] {
        var room = 2 * tokens
        let count = passages.prefix { passage in
            room -= passage.path.utf8.count + passage.text.utf8.count
            return room >= 0
        }.count
        return Array(passages.prefix(max(count, 1)))
    }

    /// For a model whose context was full after all: fewer passages, or the half of the only one that fits the question
    /// better. nil if nothing useful would be left.
    static func shortened(_ passages: [Passage], for question: String) -> [Passage]? {
        guard passages.count <= 1 else { return Array(passages.prefix(passages.count * 3 / 4)) }
        guard let only = passages.first, only.text.count >= 100 else { return nil }
        let half = only.text.count / 2
        // The middle has whole what the other two cut in two.
        let parts = [half / 2, 0, only.text.count - half].map { String(only.text.dropFirst($0).prefix(half)) }
        let phrases = Keywords.phrases(of: question).map { $0.filter { $0 != " " } }
        func hits(_ part: String) -> Int { phrases.count { part.lowercased().contains($0) } }
        return parts.max { hits($0) < hits($1) }.map { [Passage(path: only.path, text: "…\($0)…")] }
    }

    /// Many tokenizers spend a token on each digit and sign. A space usually joins the word after it.
    private static func estimatedTokens(_ text: String) -> Int {
        var halves = 0
        var isBeforeLetter = false
        for byte in text.utf8.reversed() {
            let isLetter = byte >= 0x80 || (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte | 0x20)
            if byte != UInt8(ascii: " ") || !isBeforeLetter { halves += isLetter ? 1 : 2 }
            isBeforeLetter = isLetter
        }
        return halves / 2
    }
}
