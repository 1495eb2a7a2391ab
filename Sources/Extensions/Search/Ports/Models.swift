import QuloudCore

/// Turns texts into vectors that are close for texts of similar meaning.
package protocol Embedder: Sendable {
    /// Differs between models whose vectors cannot be compared.
    var identity: String { get }
    /// One vector for each text. A text is one line of at most `TextParts.windowMax` bytes.
    func embed(_ texts: [String]) async throws -> [[Float]]
}

package protocol LanguageModel: Sendable {
    /// - Throws: `ContextFull`.
    func answer(_ prompt: String) async throws -> String
}

/// The prompt and its answer do not fit into a model's context.
package struct ContextFull: Error {
    /// What the model wrote until then; nil if the prompt alone is too long.
    package let partialAnswer: String?

    package init(partialAnswer: String? = nil) { self.partialAnswer = partialAnswer }
}

/// The programs that extract text.
package enum Converter: String, Codable, Sendable, CaseIterable {
    case pdf
    /// Office documents, books, HTML, mail and legacy encodings.
    case general
}

package struct Document: Sendable {
    /// The usual extension of its format.
    package let format: String
    package let bytes: [UInt8]

    package var converter: Converter { format == "pdf" ? .pdf : .general }
}

package protocol DocumentReader: Sendable {
    /// Those that are installed.
    var converters: Set<Converter> { get }
    /// The UTF-8 texts of the first documents, at least one.
    func texts(of documents: [Document]) async throws -> [Result<[UInt8], UnreadableDocument>]
}

package struct UnreadableDocument: Error, Equatable {
    package let reason: String

    package init(_ reason: String) { self.reason = reason }
}
