import QuloudSearch

/// The ways in which workers choose passages. A record does not name its own, which keeps it readable for release 0.3,
/// so a rerun tries each. Add a case when a change would give an earlier job other passages.
enum SearchEdition: Sendable, CaseIterable {
    case current
    /// Release 0.3.
    case first
    /// The current one, at a worker that lacks the general converter.
    case withoutDocuments

    var converters: Set<Converter> { self == .current ? [.pdf, .general] : [.pdf] }
    var acceptsFullContext: Bool { self == .first }

    func fitting(_ passages: [Passage], _ question: String, _ parameters: JobParameters) -> [Passage] {
        let tokens = parameters.contextTokens - parameters.answerTokens
        return self == .first
            ? Prompt.fittingByBytes(passages, tokens: tokens) : Prompt.fitting(passages, question, tokens: tokens)
    }
}
