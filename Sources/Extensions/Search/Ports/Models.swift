import QuloudCore

/// Turns texts into vectors that are close for texts of similar meaning.
package protocol Embedder: Sendable {
    /// Differs between models whose vectors cannot be compared.
    var identity: String { get }
    /// One vector for each text. A text is one line of at most `TextParts.windowMax` bytes.
    func embed(_ texts: [String]) async throws -> [[Float]]
}

package protocol LanguageModel: Sendable {
    func answer(_ prompt: String) async throws -> String
}

package protocol DocumentReader: Sendable {
    /// - Throws: `UnreadableDocument` if this file is to blame.
    func text(ofPDF bytes: [UInt8]) async throws -> [UInt8]
}

package struct UnreadableDocument: Error, Equatable {
    package let reason: String

    package init(_ reason: String) { self.reason = reason }
}
