import QuloudCore

/// Brings an index up to date with a vault, in three steps. Each can be interrupted and repeated.
package struct Indexer: Sendable {
    package struct Fetched: Sendable {
        package var read = 0
        package var removed = 0
        /// Files that were not even read, up to `namedMax`, and their number.
        package var skipped: [SkippedFile] = []
        package var skippedCount = 0
        /// Files of the kind `undecoded`.
        package var undecoded = 0
        /// False if the step stopped so that the waiting documents can be converted first.
        package var isComplete = true
    }

    private let index: any TextIndex

    static let namedMax = 10_000
    private static let transactionBytes = 4 << 20
    private static let waitingBytesMax = 256 << 20
    private static let conversionBatch = 128
    private static let embeddingBatch = 256

    package init(_ index: any TextIndex) { self.index = index }

    /// Reads new and changed files.
    /// - Parameter willKeep: is told the size of each text, and may throw.
    package func fetch(
        _ files: any VaultFiles, for converters: Set<Converter>, willKeep: (Int) throws -> Void = { _ in }
    ) async throws
        -> Fetched
    {
        var (gone, fetched) = (try await index.stamps(), Fetched())
        let converts = converters.contains(.general)
        // These were read before there was a converter.
        for file in try await index.skipped() where converts && file.reason == TextParts.notUnicode {
            gone[file.path] = ""
        }
        var (batch, batchBytes, waitingBytes) = ([IndexedFile](), 0, 0)
        try await files.each { file in
            let kind = FileKind(file.path, size: file.size, converters)
            if case .skipped(let reason) = kind {
                fetched.skippedCount += 1
                if fetched.skipped.count < Self.namedMax {
                    fetched.skipped.append(SkippedFile(path: file.path, reason: reason))
                }
                return true
            }
            if kind == .undecoded { fetched.undecoded += 1 }
            // What was once indexed undecoded is read again.
            let stamp = file.stamp + (kind == .document || kind == .unnamed ? " decoded" : "")
            guard gone.removeValue(forKey: file.path) != stamp else { return true }
            let content = try await Self.content(of: file, kind, converts: converts)
            batch.append(IndexedFile(file.path, stamp: stamp, content))
            fetched.read += 1
            batchBytes += Int(file.size) + 256
            if case .passages = content { try willKeep(Int(file.size)) }
            if case .document = content { waitingBytes += Int(file.size) }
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

    private static func content(of file: VaultFile, _ kind: FileKind, converts: Bool) async throws
        -> IndexedFile.Content
    {
        if kind == .unnamed, file.size > TextParts.fileMax, try await !FileKind.isMail(file.read(0, FileKind.headSize))
        {
            return .skipped(FileKind.tooLarge(TextParts.fileMax))
        }
        let bytes = try await file.read(0, Int(file.size))
        if kind == .pdf || kind == .document || (kind == .unnamed && FileKind.isMail(bytes)) { return .document(bytes) }
        return converts ? TextParts.contentOrDocument(of: bytes) : TextParts.content(of: bytes)
    }

    /// Replaces the waiting documents with their text.
    package func convert(with reader: any DocumentReader, willKeep: (Int) throws -> Void = { _ in }) async throws {
        while case let files = try await index.documents(limit: Self.conversionBatch, bytes: Self.transactionBytes),
            !files.isEmpty
        {
            let documents = files.map { Document(format: FileKind.format(of: $0.path, $0.bytes), bytes: $0.bytes) }
            let texts = try await reader.texts(of: documents)
            // An interrupted converter says nothing about its document.
            try Task.checkCancellation()
            var converted: [IndexedFile] = []
            for (file, result) in zip(files, texts) {
                let content: IndexedFile.Content
                switch result {
                case .success(let text):
                    try willKeep(text.count)
                    content = TextParts.content(of: text, ifBlank: "a document without text, such as a scan")
                case .failure(let error): content = .skipped(error.reason)
                }
                converted.append(IndexedFile(file.path, stamp: file.stamp, content))
            }
            try await index.put(converted)
        }
    }

    /// For automatic updates, because a mail folder loses files with almost every backup.
    static let erasureInterval = Duration.seconds(86_400)

    /// The time until old words are due to be erased; nil if there are none.
    /// - Parameter untilAwake: the time until the disks wake up anyway, which is preferred if it comes first.
    func erasureDelay(at now: Timestamp, untilAwake: Duration? = nil) async throws -> Duration? {
        guard let erased = try await index.setting(.erasedAt).flatMap({ Int64($0) }) else { return .zero }
        guard try await index.setting(.hasOldWords) != nil else { return nil }
        let age = now.since(Timestamp(milliseconds: erased))
        let limit = age < .zero ? .zero : max(.zero, Self.erasureInterval - age)
        return min(limit, untilAwake ?? limit)
    }

    /// Overwrites the words of deleted and edited files. That rewrites all keywords, so it can be spaced out.
    package func eraseOldWords(at now: Timestamp, atMostEvery interval: Duration) async throws {
        if let last = try await index.setting(.erasedAt).flatMap({ Int64($0) }) {
            let age = now.since(Timestamp(milliseconds: last))
            if age >= .zero, age < interval { return }
        }
        try await index.erase { _ in false }
        try await index.set(.erasedAt, to: String(now.milliseconds))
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
