package struct PassagesReport: Codable, Sendable, Equatable {
    package var question: String
    /// Matching passages, best first. With an answer, those that the model was given.
    package var passages: [Passage]
    /// The language model's answer; nil if none was asked.
    package var answer: String?
    /// Whether the search also went by meaning.
    package var isByMeaning = false
    /// Why the search by meaning did not cover every passage, although an embedding model is configured.
    package var warning: String?
    /// When the index was last brought up to date; nil if no run of this release has finished.
    package var indexedAt: Int64?
    /// The time of the newest backup that it had then.
    package var backedUpAt: Int64?
}
