import QuloudCore

/// Brings an index up to date with a vault, in three steps. Each can be interrupted and repeated.
package struct Indexer: Sendable {
    package struct Fetched: Sendable {
        package var read = 0
        package var removed = 0
        /// Files that were not even read, up to `namedMax`, and their number.
        package var skipped: [SkippedFile] = []
        package var skippedCount = 0
        /// False if the step stopped so that the waiting documents can be converted first.
        package var isComplete = true
    }

    private let index: any TextIndex

    static let namedMax = 10_000
    private static let transactionBytes = 4 << 20
    private static let waitingBytesMax = 256 << 20
    private static let embeddingBatch = 256

    package init(_ index: any TextIndex) { self.index = index }

    /// Reads new and changed files.
    /// - Parameter willRead: is told the size of each file first, and may throw.
    package func fetch(_ files: any VaultFiles, readsPDF: Bool, willRead: (Int) throws -> Void = { _ in }) async throws
        -> Fetched
    {
        var (gone, fetched) = (try await index.stamps(), Fetched())
        var (batch, batchBytes, waitingBytes) = ([IndexedFile](), 0, 0)
        try await files.each { file in
            let kind = TextParts.kind(of: file.path, size: file.size, readsPDF: readsPDF)
            if case .skipped(let reason) = kind {
                fetched.skippedCount += 1
                if fetched.skipped.count < Self.namedMax {
                    fetched.skipped.append(SkippedFile(path: file.path, reason: reason))
                }
                return true
            }
            guard gone.removeValue(forKey: file.path) != file.stamp else { return true }
            try willRead(Int(file.size))
            let bytes = try await file.read(0, Int(file.size))
            batch.append(
                IndexedFile(
                    file.path, stamp: file.stamp, kind == .document ? .document(bytes) : TextParts.content(of: bytes)))
            fetched.read += 1
            batchBytes += bytes.count + 256
            if kind == .document { waitingBytes += bytes.count }
            if batchBytes >= Self.transactionBytes {
                try await index.put(batch)
                (batch, batchBytes) = ([], 0)
            }
            fetched.isComplete = waitingBytes < Self.waitingBytesMax
            return fetched.isComplete
        }
        if fetched.isComplete {
            batch += gone.keys.map { IndexedFile($0, stamp: "", .removed) }
            fetched.removed = gone.count
        }
        try await index.put(batch)
        return fetched
    }

    /// Replaces the waiting documents with their text.
    package func convert(with reader: any DocumentReader) async throws {
        while let file = try await index.nextDocument(), case .document(let bytes) = file.content {
            try Task.checkCancellation()
            let content: IndexedFile.Content
            do {
                content = TextParts.content(
                    of: try await reader.text(ofPDF: bytes), ifBlank: "a PDF without text, such as a scan")
            } catch let error as UnreadableDocument {
                content = .skipped(error.reason)
            }
            try await index.put([IndexedFile(file.path, stamp: file.stamp, content)])
        }
    }

    /// Gives every passage its vectors.
    package func embed(with embedder: any Embedder, progress: (_ done: Int, _ total: Int) -> Void = { _, _ in })
        async throws
    {
        if try await index.setting(.embeddingModel) != embedder.identity {
            // The old vectors stay until the new model is known to work.
            _ = try await embedder.unitVectors(of: ["test"])
            try await index.removeVectors()
            try await index.set(.embeddingModel, to: embedder.identity)
        }
        let counts = try await index.counts()
        var (done, last) = (counts.embedded, Int64(0))
        while case let passages = try await index.unembedded(after: last, limit: Self.embeddingBatch), !passages.isEmpty
        {
            let windows = passages.map { TextParts.windows(of: $0.text) }
            var rest = try await embedder.unitVectors(of: windows.flatMap(\.self))[...]
            var vectors: [Int64: [[Float]]] = [:]
            for (passage, own) in zip(passages, windows) {
                vectors[passage.id] = Array(rest.prefix(own.count))
                rest = rest.dropFirst(own.count)
                last = passage.id
            }
            try await index.put(vectors: vectors)
            done += passages.count
            progress(done, counts.passages)
        }
    }
}

extension Embedder {
    func unitVectors(of texts: [String]) async throws -> [[Float]] {
        let vectors = try await embed(texts)
        guard vectors.count == texts.count, Set(vectors.map(\.count)).count == 1, vectors.first?.isEmpty == false,
            vectors.allSatisfy({ $0.allSatisfy(\.isFinite) })
        else {
            throw Failure(
                .failed, "the embedding model did not return one vector for each text",
                hint: "check that [search] names a model for embeddings, not one for chat")
        }
        return vectors.map { vector in
            let length = vector.reduce(0) { $0 + $1 * $1 }.squareRoot()
            return length > 0 ? vector.map { $0 / length } : vector
        }
    }
}

extension TextIndex {
    /// The passages that fit a question best.
    /// - Parameter vector: of the question; nil to search by keyword alone.
    package func search(_ question: String, vector: [Float]? = nil, limit: Int) async throws -> [Passage] {
        var found: [[Int64: Double]] = []
        for phrase in Keywords.phrases(of: question) { found.append(try await matches(phrase)) }
        let close = if let vector { try await similarities(to: vector) } else { [Int64: Double]() }
        return try await passages(
            Ranking.best(matches: found, total: counts().passages, similarities: close, limit: limit))
    }
}
