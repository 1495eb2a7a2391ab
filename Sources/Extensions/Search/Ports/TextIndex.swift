import QuloudCore

/// A part of a file in which something was found.
package struct Passage: Codable, Sendable, Equatable {
    /// As it is in the snapshot.
    package let path: String
    package let text: String

    package init(path: String, text: String) { (self.path, self.text) = (path, text) }
}

/// What an index is to have of one file.
package struct IndexedFile: Sendable, Equatable {
    package enum Content: Sendable, Equatable {
        case passages([String])
        /// A file whose text is yet to be extracted.
        case document([UInt8])
        /// It was read, and is not searchable for this reason.
        case skipped(String)
        case removed
    }

    package let path: String
    /// Tells whether the file is still the same.
    package let stamp: String
    package let content: Content

    package init(_ path: String, stamp: String, _ content: Content) {
        (self.path, self.stamp, self.content) = (path, stamp, content)
    }
}

package struct SkippedFile: Codable, Sendable, Equatable {
    package var path: String
    package var reason: String

    package init(path: String, reason: String) { (self.path, self.reason) = (path, reason) }
}

/// A question that was asked before.
package struct AskedQuestion: Codable, Sendable, Equatable {
    package var at: Int64
    package var question: String
    /// nil if no model answered.
    package var answer: String?
    /// The files of the passages that were found, best first.
    package var files: [String]

    package init(at: Int64, question: String, answer: String?, files: [String]) {
        (self.at, self.question, self.answer, self.files) = (at, question, answer, files)
    }
}

package struct IndexCounts: Sendable, Equatable {
    package var files: Int
    package var passages: Int
    package var embedded: Int

    package init(files: Int, passages: Int, embedded: Int) {
        (self.files, self.passages, self.embedded) = (files, passages, embedded)
    }
}

package enum IndexSetting: String, Sendable {
    /// The name on the card of the vault's owner.
    case owner
    /// "yes" once another card of that name has been indexed instead, as after the owner's root key has changed.
    case isSuperseded = "superseded"
    /// Identifies the model that made the vectors.
    case embeddingModel = "embedding model"
    /// Of the last complete run: the snapshots, the time of the newest, and its own time.
    case snapshots
    case backedUpAt = "backed up at"
    case indexedAt = "indexed at"
    /// When the words of deleted and edited files were last overwritten.
    case erasedAt = "erased at"
    /// Present from the transaction that removes a passage until the next `erase`.
    case hasOldWords = "old words"
}

/// The texts of one vault in the clear, to be searched on this machine. One call, one durable transaction.
package protocol TextIndex: Sendable {
    /// The stamp of each file, by path.
    func stamps() async throws(CatalogError) -> [String: String]
    /// Each takes the place of what was there of the same file.
    func put(_ files: [IndexedFile]) async throws(CatalogError)
    /// Removes these files and the questions that they answered, and overwrites what is left of all removed files.
    func erase(_ isErased: @Sendable (_ path: String) -> Bool) async throws(CatalogError)
    /// The first files by path whose content is a `document`, until there are `limit` or they have so many bytes.
    func documents(limit: Int, bytes: Int) async throws(CatalogError) -> [(path: String, stamp: String, bytes: [UInt8])]
    func skipped() async throws(CatalogError) -> [SkippedFile]
    func counts() async throws(CatalogError) -> IndexCounts

    /// The passages that have these words in a row, or others of the same stems, each with a positive weight.
    func matches(_ phrase: String) async throws(CatalogError) -> [Int64: Double]
    /// In the order asked for.
    func passages(_ ids: [Int64]) async throws(CatalogError) -> [Passage]

    /// The next passages without vectors.
    func unembedded(after id: Int64, limit: Int) async throws(CatalogError) -> [(id: Int64, text: String)]
    /// Each passage has one vector of length 1 for each of its windows.
    func put(vectors: [Int64: [[Float]]]) async throws(CatalogError)
    func removeVectors() async throws(CatalogError)
    /// For each passage with vectors, the greatest of their cosines with this one.
    func similarities(to vector: [Float]) async throws(CatalogError) -> [Int64: Double]

    func setting(_ name: IndexSetting) async throws(CatalogError) -> String?
    func set(_ name: IndexSetting, to value: String) async throws(CatalogError)

    func add(_ question: AskedQuestion) async throws(CatalogError)
    /// The oldest first.
    func history(last count: Int) async throws(CatalogError) -> [AskedQuestion]
    func clearHistory() async throws(CatalogError)

    func close() async throws(CatalogError)
}

extension TextIndex {
    /// Closes the index when `work` ends.
    package func closing<Value>(_ work: (Self) async throws -> Value) async throws -> Value {
        do {
            let value = try await work(self)
            try await close()
            return value
        } catch {
            try? await close()
            throw error
        }
    }
}

package struct IndexName: Codable, Hashable, Sendable {
    package let vault: String
    /// The start of the key of the vault's owner, in hexadecimal; nil for a vault of this node.
    package let owner: String?

    package init(vault: String, owner: String?) { (self.vault, self.owner) = (vault, owner) }
}

/// The indexes of one node.
package protocol TextIndexes: Sendable {
    /// Makes it if it is not there.
    func open(_ name: IndexName) async throws(CatalogError) -> any TextIndex
    /// Runs `work` once no other task or process is indexing.
    func exclusively<Value>(willWait: () -> Void, _ work: () async throws -> Value) async throws -> Value
    /// Those that exist for vaults of this name.
    func names(of vault: String) async throws(CatalogError) -> [IndexName]
}
