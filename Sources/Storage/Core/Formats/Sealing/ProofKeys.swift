import QuloudCrypto

/// The secrets by which the owner of an epoch tells whether a holder has its chunks, without having them itself. Whoever has them can make proofs up:
/// no holder must get them.
package struct ProofKeys: Sendable {
    private let masks: SecretBytes
    package let factors: ProofFactors

    /// - Parameter masks: 32 bytes, used for nothing else.
    init(masks: SecretBytes, factors: ProofFactors) { (self.masks, self.factors) = (masks, factors) }

    /// Of one chunk alone.
    package func mask(_ contentKey: Bytes32) -> SecretBytes {
        KDF.derive(from: masks, purpose: "proof-mask", context: contentKey.bytes)
    }

    /// What is sealed with a chunk, for each block of `body`.
    package func tags(of body: UnsafeRawBufferPointer, contentKey: Bytes32) -> [UInt64] {
        let masks = ProofFactors.numbers(ChunkTags.count(forBody: body.count), from: mask(contentKey))
        return zip(BlockSums.blocks(of: body), masks).map { block, mask in
            BlockSums.multiply(BlockSums.weigh(block, factors.numbers), 1, plus: mask)
        }
    }

    /// A chunk as those who check proofs know it.
    package func part(_ chunk: CatalogChunk) -> ProofSums.Part {
        ProofSums.Part(id: chunk.id, mask: mask(chunk.contentKey), sealedSize: chunk.sealedSize)
    }
}

/// What sums are checked with, besides the mask of each chunk: the same for all that an owner seals, so that one answer can be over all of it.
package struct ProofFactors: Sendable {
    package static let seedCount = 32
    package let seed: SecretBytes
    /// `BlockSums.width` of them, as they lie in memory.
    fileprivate let numbers: SecretBytes

    package init(seed: SecretBytes) {
        self.seed = seed
        let all = Self.numbers(BlockSums.width, from: seed)
        numbers = SecretBytes(count: 8 * BlockSums.width) { memory in
            all.withUnsafeBytes { memory.copyMemory(from: $0) }
        }
    }

    /// Whether sums are those of all these chunks.
    package func hold(_ proof: ProofSums, of chunks: [ProofSums.Part], seed: Bytes32, node: NodeID) -> Bool {
        hold(proof, masks: chunks.reduce(0) { $1.masks(plus: $0, seed: seed, node: node) })
    }

    /// - Parameter masks: what the masks of all chunks come to, see `ProofSums.Part`.
    package func hold(_ proof: ProofSums, masks: UInt64) -> Bool {
        guard proof.sums.count == BlockSums.width else { return false }
        return BlockSums.weigh(proof.sums, numbers, plus: masks) == proof.tag
    }

    /// Numbers below p that follow from a key and a context.
    static func numbers(_ count: Int, from key: SecretBytes, _ context: [UInt8] = []) -> [UInt64] {
        let stream = ChaCha20.stream(8 * count, key: KDF.derive(from: key, purpose: "numbers", context: context))
        return stream.withUnsafeBytes { BlockSums.numbers(from: $0) }
    }
}
