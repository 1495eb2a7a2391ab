import QuloudCore
import QuloudCrypto

/// One challenge to one node: many chunks, a fresh seed, and what the right answers would be built from.
struct Challenge: Sendable {
    /// What an aggregate proof is checked with.
    private struct SumKeys: Sendable {
        let factors: ProofFactors
        var parts: [ChunkID: ProofSums.Part] = [:]
    }

    let context: OwnerContext
    let node: KnownNode
    private(set) var chunks: [CatalogChunk]
    let seed: Bytes32
    /// For one that is answered by sums: those are checked without any of the data.
    private let proofs: SumKeys?
    /// Its chunks were found to have no reference copy, so only halving can narrow down a failure.
    let lacksSources: Bool
    /// `D` of each chunk under this seed; absent where no reference copy could be had.
    private var digests: [ChunkID: Bytes32] = [:]

    /// The keys that this owner and this node share, one for each chunk.
    private let keys: [ChunkID: [UInt8]]

    init(_ context: OwnerContext, node: KnownNode, chunks: [CatalogChunk]) async throws {
        self.context = context
        self.node = node
        self.chunks = chunks
        proofs = nil
        lacksSources = false
        seed = context.entropy.bytes32()
        let right = try await context.vaults.claims(to: chunks.map(\.handle))
        var keys: [ChunkID: [UInt8]] = [:]
        for chunk in chunks {
            keys[chunk.id] = try context.keys.pairwiseKey(
                ownership: right.keys(of: chunk.id), agreementKey: node.agreementKey, chunk: chunk.id)
        }
        self.keys = keys
    }

    /// The same node and keys, and some of the chunks.
    private init(_ other: Challenge, _ chunks: [CatalogChunk], by proofs: SumKeys?, lacksSources: Bool) {
        (context, node, keys) = (other.context, other.node, other.keys)
        (self.chunks, self.proofs, self.lacksSources) = (chunks, proofs, lacksSources)
        seed = context.entropy.bytes32()
    }

    var isAggregate: Bool { proofs != nil }

    /// The same chunks under a new seed, for a proof of each. It has to be prepared.
    var perChunk: Challenge { Challenge(self, chunks, by: nil, lacksSources: false) }

    /// The same chunks, for aggregate proofs.
    func aggregated() async throws -> [Challenge] { try await aggregated(chunks, lacksSources: false) }

    /// Takes out the chunks that have no reference copy, and returns aggregate challenges for them.
    mutating func takeUnexpected() async throws -> [Challenge] {
        let unexpected = chunks.filter { digests[$0.id] == nil }
        guard !unexpected.isEmpty else { return [] }
        let taken = Set(unexpected.map(\.id))
        chunks.removeAll { taken.contains($0.id) }
        return try await aggregated(unexpected, lacksSources: true)
    }

    /// One challenge, unless some chunks are from under another recovery phrase and have other factors.
    private func aggregated(_ chunks: [CatalogChunk], lacksSources: Bool) async throws -> [Challenge] {
        var groups: [SumKeys] = []
        for (epoch, members) in Dictionary(grouping: chunks, by: \.epoch).sorted(by: { $0.key < $1.key }) {
            let own = try await context.vaults.ownership(of: epoch).proofs
            let index = groups.firstIndex { $0.factors.seed.constantTimeEquals(own.factors.seed) } ?? groups.endIndex
            if index == groups.endIndex { groups.append(SumKeys(factors: own.factors)) }
            for chunk in members { groups[index].parts[chunk.id] = own.part(chunk) }
        }
        return groups.map { group in
            Challenge(self, chunks.filter { group.parts[$0.id] != nil }, by: group, lacksSources: lacksSources)
        }
    }

    /// For sums that were wrong: which chunk it is, the halves tell.
    var halves: [Challenge] {
        let middle = chunks.count / 2
        return [chunks[..<middle], chunks[middle...]].map {
            Challenge(self, Array($0), by: proofs, lacksSources: lacksSources)
        }
    }

    /// Works out the right answer for one of its chunks.
    mutating func expect(_ chunk: ChunkID, _ sealed: [UInt8]) {
        guard keys[chunk] != nil else { return }
        digests[chunk] = StorageProof.digest(seed: seed, chunk: chunk, sealed: sealed)
    }

    enum Answered: Sendable {
        case answers([ChunkID: ProofAnswer], expires: Timestamp)
        /// Sums that are not those of the chunks, several or one.
        case wrongSums([ChunkID: ProofAnswer], expires: Timestamp)
        case silent
    }

    /// - Parameter isPatient: waits as long as a node may read.
    func ask(isPatient: Bool = false) async throws -> Answered {
        let bytes = chunks.reduce(0) { $0 + $1.sealedSize }
        let (paces, start) = (context.paces.proving, context.time.uptime)
        let usual = ProofQuestion.patience(forReading: bytes)
        let learnt = paces.isKnown(node.id) ? paces.allowance(for: bytes, at: node.id) : .zero
        let question = ProofQuestion(
            node: node.id, seed: seed, chunks: chunks.map(\.id), keys: keys, wantsSums: proofs != nil,
            patience: isPatient ? ProofQuestion.longPatience : min(usual + learnt, ProofQuestion.longPatience))
        guard let answer = try await question.ask(by: context) else { return .silent }
        // A short time is mostly the way there and back, or a disk that woke up.
        let read = chunks.filter { answer.isProof(of: $0.id) }.reduce(0) { $0 + $1.sealedSize }
        if paces.isKnown(node.id) || context.time.uptime - start > usual {
            paces.end(paces.begin(read, at: node.id, now: start), at: node.id, now: context.time.uptime)
        }
        return holds(answer)
            ? .answers(answer.given, expires: answer.expires) : .wrongSums(answer.given, expires: answer.expires)
    }

    /// Whether sums, if there are any, are those of the chunks that the node says it has.
    private func holds(_ answer: ProofQuestion.Answer) -> Bool {
        guard let proofs, let sums = answer.sums else { return true }
        let proved = proofs.parts.values.filter { answer.isProof(of: $0.id) }
        return proofs.factors.hold(sums, of: proved, seed: seed, node: node.id)
    }

    func evidence(_ chunk: ChunkID, _ answer: ProofAnswer?, expires: Timestamp) -> LossRule.Evidence {
        switch answer {
        case nil, .busy: return .excuse
        case .unknown, .missing: return .denial
        case .damaged: return .damage
        // Sums were checked when they came.
        case .proof where proofs != nil: return .proof
        case .proof(let proof, _):
            guard let digest = digests[chunk], let key = keys[chunk] else { return .excuse }
            let expected = StorageProof.answer(
                key: key, chunk: chunk, node: node.id, seed: seed, expires: expires, digest: digest)
            return proof.constantTimeEquals(expected) ? .proof : .wrongProof
        }
    }
}

extension [Challenge] {
    /// Ready to be asked: each chunk is made again once, and digested under every node's seed; what has no source is asked for by sums.
    /// - Returns: also how many chunks were made again.
    func prepared(by resealer: SourceResealer) async throws -> (challenges: [Challenge], fromSource: Int) {
        var users: [ChunkID: (chunk: CatalogChunk, indices: [Int])] = [:]
        for (index, challenge) in enumerated() {
            for chunk in challenge.chunks { users[chunk.id, default: (chunk, [])].indices.append(index) }
        }
        var (challenges, bySums, fromSource) = (self, [Challenge](), 0)
        for (id, use) in users.sorted(by: { $0.key < $1.key }) {
            try Task.checkCancellation()
            guard let sealed = try await resealer.sealed(use.chunk) else { continue }
            fromSource += 1
            for index in use.indices { challenges[index].expect(id, sealed) }
        }
        for index in indices { bySums += try await challenges[index].takeUnexpected() }
        return (challenges.filter { !$0.chunks.isEmpty } + bySums, fromSource)
    }
}
