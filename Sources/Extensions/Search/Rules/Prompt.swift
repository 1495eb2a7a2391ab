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

    /// The first passages that should fit into so many tokens, at two bytes each; at least one.
    package static func fitting(_ passages: [Passage], tokens: Int) -> [Passage] {
        var room = 2 * tokens
        let count = passages.prefix { passage in
            room -= passage.path.utf8.count + passage.text.utf8.count
            return room >= 0
        }.count
        return Array(passages.prefix(max(count, 1)))
    }
}
