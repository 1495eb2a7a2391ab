/// A model's answer, with the passages that it was given. Only the model knows how many fit.
package struct FittedAnswer: Sendable {
    package let text: String
    package let passages: [Passage]

    /// Asks with less and less text while `answer` throws `ContextFull`. nil if the question alone fills the context.
    package static func obtain(_ question: String, from passages: [Passage], answer: ([Passage]) async throws -> String)
        async throws -> FittedAnswer?
    {
        for given in sequence(first: passages, next: { Prompt.shortened($0, for: question) }) {
            do {
                return FittedAnswer(text: try await answer(given), passages: given)
            } catch is ContextFull {
                continue
            }
        }
        return nil
    }
}
