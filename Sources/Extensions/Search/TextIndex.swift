import QuloudCore

/// A part of a file in which something was found.
package struct Passage: Sendable, Equatable {
    /// As it is in the snapshot.
    package let path: String
    package let text: String
    package init(path: String, text: String) { (self.path, self.text) = (path, text) }
}

/// The texts of one vault in the clear, to be searched on this machine. One call, one durable transaction.
package protocol TextIndex: Sendable {
    /// What is in it: paths, each with what tells its content.
    func contents() async throws(CatalogError) -> [String: String]
    /// Takes the place of what was there of the same file; no parts remove it.
    /// - Parameter content: tells whether the file is the same still.
    func put(_ parts: [String], of path: String, content: String) async throws(CatalogError)
    /// Passages that have the most of these words in them, the best first.
    func passages(about words: [String], limit: Int) async throws(CatalogError) -> [Passage]
    func close() async throws(CatalogError)
}
