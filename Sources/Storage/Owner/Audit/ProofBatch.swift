import QuloudCore
import QuloudCrypto

/// As many of the owner's chunks at one holder as one challenge may name.
struct ProofBatch: Sendable {
    let node: KnownNode
    let chunks: [CatalogChunk]

    /// Splits by the holder's pace, and keeps neighbours on its disk together.
    static func all(of chunks: [CatalogChunk], at node: KnownNode, in context: OwnerContext) -> [ProofBatch] {
        let lists = ProofPace.batches(of: chunks, bytesMax: context.proofBytes(at: node.id), size: \.sealedSize)
        // In order of id, which tells the holder nothing of files.
        return lists.map { ProofBatch(node: node, chunks: $0.sorted { $0.id < $1.id }) }
    }

    /// One challenge, unless some chunks are from under another recovery phrase and have other factors.
    func aggregateChallenges(in context: OwnerContext) async throws -> [Challenge] {
        var groups: [(factors: ProofFactors, parts: [ChunkID: ProofSums.Part])] = []
        for (epoch, members) in Dictionary(grouping: chunks, by: \.epoch).sorted(by: { $0.key < $1.key }) {
            let own = try await context.vaults.ownership(of: epoch).proofs
            let index = groups.firstIndex { $0.factors.seed.constantTimeEquals(own.factors.seed) } ?? groups.endIndex
            if index == groups.endIndex { groups.append((own.factors, [:])) }
            for chunk in members { groups[index].parts[chunk.id] = own.part(chunk) }
        }
        let keyed = try await keyed(in: context)
        return groups.map { factors, parts in
            Challenge(node: node.id, chunks: keyed.filter { parts[$0.id] != nil }, check: .sums(factors, parts))
        }
    }

    /// Costs two curve multiplications per chunk.
    fileprivate func keyed(in context: OwnerContext) async throws -> [Challenge.Chunk] {
        let right = try await context.vaults.claims(to: chunks.map(\.handle))
        return try chunks.map { chunk in
            let key = try context.keys.pairwiseKey(
                ownership: right.keys(of: chunk.id), agreementKey: node.agreementKey, chunk: chunk.id)
            return Challenge.Chunk(id: chunk.id, sealedSize: chunk.sealedSize, key: key)
        }
    }

    func filter(_ isIncluded: (ChunkID) -> Bool) -> ProofBatch {
        ProofBatch(node: node, chunks: chunks.filter { isIncluded($0.id) })
    }
}

extension [ProofBatch] {
    /// Challenges for per-chunk proofs, and aggregate ones for the chunks that have no source. Each chunk is encrypted
    /// once for all holders.
    /// - Returns: also how many chunks were encrypted.
    func challenges(from resealer: SourceResealer, in context: OwnerContext) async throws
        -> (challenges: [Challenge], fromSource: Int)
    {
        var uses: [ChunkID: (chunk: CatalogChunk, batches: [Int])] = [:]
        for (index, batch) in enumerated() {
            for chunk in batch.chunks { uses[chunk.id, default: (chunk, [])].batches.append(index) }
        }
        let seeds = map { _ in context.entropy.bytes32() }
        var digests = map { _ in [ChunkID: Bytes32]() }
        var fromSource = 0
        for (id, use) in uses.sorted(by: { $0.key < $1.key }) {
            try Task.checkCancellation()
            guard let sealed = try await resealer.sealed(use.chunk) else { continue }
            fromSource += 1
            for index in use.batches {
                digests[index][id] = StorageProof.digest(seed: seeds[index], chunk: id, sealed: sealed)
            }
        }
        var challenges: [Challenge] = []
        for (index, batch) in enumerated() {
            let sourced = try await batch.filter { digests[index][$0] != nil }.keyed(in: context)
            let check = Challenge.Check.digests(digests[index], seed: seeds[index])
            if !sourced.isEmpty { challenges.append(Challenge(node: batch.node.id, chunks: sourced, check: check)) }
            challenges += try await batch.filter { digests[index][$0] == nil }.aggregateChallenges(in: context)
        }
        return (challenges, fromSource)
    }
}
