import QuloudCore
import QuloudCrypto

/// The file of an audit token, which is written and read in little memory whatever its size.
package struct AuditCardFile: Sendable {
    let readBlock: @Sendable (_ offset: Int64, _ count: Int) async throws -> [UInt8]
    let writeBlock: @Sendable ([UInt8], _ offset: Int64) async throws -> Void
    /// About 16,000 chunks, so that most challenges are full.
    private static let blockSize = 4 << 20
    private static let pageSize = 512

    /// - Parameter read: returns no bytes at the end of the file, and may return fewer than `count` before.
    package init(
        read: @escaping @Sendable (_ offset: Int64, _ count: Int) async throws -> [UInt8],
        write: @escaping @Sendable ([UInt8], _ offset: Int64) async throws -> Void
    ) { (readBlock, writeBlock) = (read, write) }

    /// Hands over the chunks, a block's worth at a time.
    /// - Throws: `WireError` if it is no token.
    @discardableResult
    package func read(_ body: (AuditCard, [AuditCard.Chunk]) async throws -> Void) async throws -> AuditCard {
        var parser = AuditCardParser()
        var offset: Int64 = 0
        while let block = try await block(at: &offset) {
            let chunks = try parser.feed(block)
            if let card = parser.card { try await body(card, chunks) }
        }
        return try parser.finish()
    }

    /// What the custody log says of it.
    package func fact(of card: AuditCard) async throws -> CustodyFact {
        var hasher = SHA256Hasher()
        var offset: Int64 = 0
        while let block = try await block(at: &offset) { hasher.update(block) }
        return .auditCardGiven(hasher.finalize(), chunks: UInt64(card.chunkCount))
    }

    private func block(at offset: inout Int64) async throws -> [UInt8]? {
        try Task.checkCancellation()
        let block = try await readBlock(offset, Self.blockSize)
        offset += Int64(block.count)
        return block.isEmpty ? nil : block
    }

    /// Writes a token for all copies that count now.
    package func write(of context: OwnerContext) async throws -> AuditCard {
        // Read before the epochs, so that no chunk is from a later one.
        let last = try await context.catalog.lastChunkNumber()
        var card = AuditCard(issued: context.time.now, factors: try await Self.factors(of: context))
        var offset = try await write(at: 0, card.write)
        var position = 0
        while true {
            try Task.checkCancellation()
            let page = try await context.catalog.chunks(numberedAfter: position, limit: Self.pageSize)
            let ids = page.filter { $0.number <= last }.map(\.id)
            guard let end = page.last, !ids.isEmpty else { break }
            position = end.number
            let chunks = try await Self.records(of: ids, for: card, context)
            offset = try await write(at: offset) { writer in for chunk in chunks { chunk.write(to: &writer) } }
            card.chunkCount += chunks.count
        }
        _ = try await write(at: 0, card.write)
        return card
    }

    /// Returns where the bytes end.
    private func write(at offset: Int64, _ encode: (inout WireWriter) -> Void) async throws -> Int64 {
        var writer = WireWriter()
        encode(&writer)
        guard !writer.hasOverflowed else { throw WireError.outOfRange("a count of the audit token") }
        try await writeBlock(writer.bytes, offset)
        return offset + Int64(writer.bytes.count)
    }

    /// Epochs share their factors, unless they are from under different recovery phrases.
    private static func factors(of context: OwnerContext) async throws -> [ProofFactors] {
        var all: [ProofFactors] = []
        for epoch in try await [context.keys.own.epoch] + context.vaults.all().epochs.map(\.id) {
            let factors = try await context.vaults.ownership(of: epoch).proofs.factors
            if !all.contains(where: { $0.seed.constantTimeEquals(factors.seed) }) { all.append(factors) }
        }
        return all
    }

    private static func records(
        of ids: [ChunkID], for card: AuditCard, _ context: OwnerContext
    ) async throws -> [AuditCard.Chunk] {
        let nodes = Dictionary(try await context.catalog.nodes().map { ($0.id, $0) }, uniquingKeysWith: { $1 })
        let pieces = try await context.catalog.pieces(of: ids)
        let known = try await context.catalog.chunks(ids.filter { pieces[$0] == nil })
        let held = ids.flatMap { id in pieces[id] ?? [known[id]].compactMap(\.self) }
        let replicas = try await context.catalog.replicas(of: held.map(\.id))
        var records: [AuditCard.Chunk] = []
        for chunk in held {
            let ownership = try await context.vaults.ownership(of: chunk.epoch)
            let keys = try ownership.keys(of: chunk.id)
            let holders = replicas[chunk.id, default: []].filter(\.state.counts).compactMap { nodes[$0.node] }
            let copies = try holders.map { node in
                let key = try context.keys.pairwiseKey(
                    ownership: keys, agreementKey: node.agreementKey, chunk: chunk.id)
                return (node: node.id, key: key)
            }
            let seed = ownership.proofs.factors.seed
            guard let place = card.factors.firstIndex(where: { $0.seed.constantTimeEquals(seed) }) else {
                throw UnknownEpoch(epoch: chunk.epoch)
            }
            records.append(AuditCard.Chunk(part: ownership.proofs.part(chunk), epoch: place, copies: copies))
        }
        return records
    }
}
