import QuloudCore
import QuloudCrypto

/// Reads the custody log that a recovery found, and finds who has the chunks that its entries name. What cannot be had yet is tried again later:
/// until then new entries wait, and nothing is let go of.
struct LearnCustody: Sendable {
    private let context: OwnerContext
    private let learner: ChunkLearner

    init(_ context: OwnerContext, _ learner: ChunkLearner) { (self.context, self.learner) = (context, learner) }

    /// - Throws: `ChunkUnavailable` when nobody gives back some of it; `CustodyError.damaged` when it is not the log that its head tells of.
    func run() async throws {
        let book = try await context.catalog.custody()
        guard !book.isLearnt else { return }
        let fetcher = ChunkFetcher(context)
        let content = try await book.log.shelf.content(open: fetcher.bytes)
        try await learner.learn(content.leaves + content.references, purpose: .metadata)
        try await learn(book.missing, from: content.leaves, fetcher)
        // Event logs and shares may name any number of chunks.
        guard context.settings.rehearsal != .light else { return try await context.catalog.noteCustodyLearnt() }
        // Only now it is known what was trimmed.
        try await context.catalog.liveReferences { references in
            for purpose in [ChunkPurpose.data, .metadata] {
                try await learner.learn(references.filter { $0.purpose == purpose }.flatMap(\.chunks), purpose: purpose)
            }
            for reference in references {
                if let snapshot = try await reference.snapshot(fetcher) { try await learner.learn(snapshot) }
            }
        }
        try await context.catalog.noteCustodyLearnt()
    }

    private func learn(_ missing: Range<UInt64>, from chunks: [ChunkRef], _ fetcher: ChunkFetcher) async throws {
        guard !missing.isEmpty else { return }
        let (catalog, count) = (context.catalog, UInt64(CustodyLeaves.count))
        let known = try await catalog.hashes(of: MerklePlan.root(of: missing.upperBound).nodes)
        var frontier = try await catalog.frontier(at: missing.lowerBound)
        for start in stride(from: missing.lowerBound, to: missing.upperBound, by: Int(count)) {
            try Task.checkCancellation()
            var (leaves, nodes): ([CustodyLeaf], [MerkleNode: Bytes32]) = ([], [:])
            for bytes in try CustodyLeaves.decode(try await fetcher.bytes(chunks[Int(start / count)])) {
                let leaf = CustodyLeaf(index: frontier.size, try Self.entry(bytes))
                for (node, hash) in frontier.append(leaf.hash) { nodes[node] = hash }
                leaves.append(leaf)
            }
            if let wrong = nodes.first(where: { known[$0.key] ?? $0.value != $0.value }) {
                throw CustodyError.damaged(.subtree(wrong.key))
            }
            try await catalog.learn(leaves, nodes: nodes)
        }
    }

    private static func entry(_ bytes: [UInt8]) throws -> CustodyEntry {
        do { return try CustodyEntry(encoded: bytes) } catch {
            // Swift 6.2 crashes on a pattern after `catch`.
            guard case WireError.newerVersion = error else { throw error }
            throw Failure.needsNewerVersion("the custody log")
        }
    }
}

extension ChunkFetcher {
    /// The plaintext of a chunk, in an array of its own.
    package func bytes(_ ref: ChunkRef) async throws -> [UInt8] { Array(try await open(ref).bytes) }
}

extension CustodyPart {
    /// Entries that another branch of the history has and this one lacks. Branches begin alike: only chunks behind that are read.
    func entries(lacking from: CustodyPart, _ fetcher: ChunkFetcher) async throws -> [CustodyEntry] {
        let own = try await log.shelf.content(open: fetcher.bytes).leaves
        let other = try await from.log.shelf.content(open: fetcher.bytes).leaves
        let common = zip(own, other).prefix { $0 == $1 }.count
        var known = Set(tail)
        for ref in own.dropFirst(common) { known.formUnion(try CustodyLeaves.decode(try await fetcher.bytes(ref))) }
        var lacking: [[UInt8]] = []
        for ref in other.dropFirst(common) { lacking += try CustodyLeaves.decode(try await fetcher.bytes(ref)) }
        return try (lacking + from.tail).filter { !known.contains($0) }.map { try CustodyEntry(encoded: $0) }
    }
}
