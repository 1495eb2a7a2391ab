import QuloudCore
import QuloudCrypto

/// What somebody needs to find out in an owner's place whether its chunks are where they should be. It reads, renews and deletes nothing. Whoever
/// has it can make proofs up, so no holder of the chunks should.
///
/// This is the token's header. One record for each chunk follows it, gigabytes in all, so they are only ever streamed.
package struct AuditCard: Sendable {
    package struct Chunk: Sendable {
        package let part: ProofSums.Part
        /// Of its factors.
        let epoch: Int
        /// What it is asked for with at each node.
        package let copies: [(node: NodeID, key: [UInt8])]
    }

    package let issued: Timestamp
    let factors: [ProofFactors]
    package internal(set) var chunkCount = 0
    private static let magic = Array("QLAC".utf8) + [1]
    private static let epochsMax = 4096

    init(issued: Timestamp, factors: [ProofFactors]) { (self.issued, self.factors) = (issued, factors) }

    func factors(of chunk: Chunk) -> ProofFactors { factors[chunk.epoch] }

    /// Holds secrets. Its length does not depend on `chunkCount`.
    package func write(to writer: inout WireWriter) {
        writer.put(raw: Self.magic)
        writer.put(issued)
        writer.put(factors.count, as: UInt16.self, atMost: Self.epochsMax)
        for factors in factors { factors.seed.withUnsafeBytes { writer.put(raw: $0) } }
        writer.put(chunkCount, as: UInt32.self)
    }

    init(from reader: inout WireReader) throws(WireError) {
        guard try reader.raw(Self.magic.count) == Self.magic else { throw .unknownFormat }
        issued = try reader.timestamp()
        let epochs = Int(try reader.integer(UInt16.self))
        guard epochs <= Self.epochsMax else { throw .outOfRange("epochs") }
        var seeds: [[UInt8]] = []
        for _ in 0..<epochs { seeds.append(try reader.raw(ProofFactors.seedCount)) }
        chunkCount = Int(try reader.integer(UInt32.self))
        factors = seeds.map { ProofFactors(seed: SecretBytes(copying: $0)) }
    }
}

extension AuditCard.Chunk {
    package func write(to writer: inout WireWriter) {
        writer.put(part.id)
        part.mask.withUnsafeBytes { writer.put(raw: $0) }
        writer.put(part.sealedSize, as: UInt32.self)
        writer.put(epoch, as: UInt16.self)
        writer.put(copies.count, as: UInt8.self)
        for copy in copies {
            writer.put(copy.node)
            writer.put(raw: copy.key)
        }
    }

    init(from reader: inout WireReader, of card: AuditCard) throws(WireError) {
        part = ProofSums.Part(
            id: try reader.id(), mask: SecretBytes(copying: try reader.raw(32)),
            sealedSize: Int(try reader.integer(UInt32.self)))
        epoch = Int(try reader.integer(UInt16.self))
        guard epoch < card.factors.count, (1...Limits.sealedChunkSizeMax).contains(part.sealedSize) else {
            throw .outOfRange("a chunk")
        }
        var copies: [(node: NodeID, key: [UInt8])] = []
        for _ in 0..<(try reader.integer(UInt8.self)) { copies.append((try reader.id(), try reader.raw(32))) }
        self.copies = copies
    }
}
