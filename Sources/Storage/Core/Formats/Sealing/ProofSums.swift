import QuloudCrypto

/// What a holder answers for any number of chunks at once: sums over all their blocks, each with a weight that follows
/// from the owner's seed. It can work them out only from the data.
package struct ProofSums: Sendable, Equatable {
    /// A chunk that was asked for, as those who check proofs know it.
    package struct Part: Sendable {
        package let id: ChunkID
        package let mask: SecretBytes
        package let sealedSize: Int

        package init(id: ChunkID, mask: SecretBytes, sealedSize: Int) {
            (self.id, self.mask, self.sealedSize) = (id, mask, sealedSize)
        }

        /// The masks of all its blocks, each with its weight.
        package func masks(plus more: UInt64, seed: Bytes32, node: NodeID) -> UInt64 {
            let count = ChunkTags.count(forSealed: sealedSize)
            let weights = ProofSums.weights(id, count: count, seed: seed, node: node)
            return zip(ProofFactors.numbers(count, from: mask), weights).reduce(more) {
                BlockSums.multiply($1.0, $1.1, plus: $0)
            }
        }
    }

    package private(set) var sums: [UInt64]
    package private(set) var tag: UInt64

    package init(sums: [UInt64] = [UInt64](repeating: 0, count: BlockSums.width), tag: UInt64 = 0) {
        (self.sums, self.tag) = (sums, tag)
    }

    /// Of another node, the weights are others: nobody has use for somebody else's answer.
    static func weights(_ chunk: ChunkID, count: Int, seed: Bytes32, node: NodeID) -> [UInt64] {
        ProofFactors.numbers(count, from: SecretBytes(copying: seed), node.value.bytes + chunk.value.bytes)
    }

    /// False for bytes that are no sealed chunk.
    package mutating func add(_ sealed: UnsafeRawBufferPointer, _ chunk: ChunkID, seed: Bytes32, node: NodeID) -> Bool {
        guard let (body, raw) = ChunkTags.split(sealed) else { return false }
        let tags = BlockSums.words(raw)
        let weights = Self.weights(chunk, count: tags.count, seed: seed, node: node)
        BlockSums.gather(body, times: weights, into: &sums)
        for (weight, tag) in zip(weights, tags) { self.tag = BlockSums.multiply(weight, tag, plus: self.tag) }
        return true
    }
}
