import QuloudCore

/// Reads an audit token from blocks of any size.
package struct AuditCardParser: Sendable {
    /// Nil until the header is complete.
    package private(set) var card: AuditCard?
    private var pending: [UInt8] = []
    private var count = 0

    package init() {}

    /// Returns the chunks whose records end in this block.
    package mutating func feed(_ block: [UInt8]) throws(WireError) -> [AuditCard.Chunk] {
        pending += block
        var reader = WireReader(pending)
        var (chunks, end) = ([AuditCard.Chunk](), 0)
        do throws(WireError) {
            let header: AuditCard
            if let card { header = card } else { header = try AuditCard(from: &reader) }
            (card, end) = (header, reader.position)
            while count < header.chunkCount {
                chunks.append(try AuditCard.Chunk(from: &reader, of: header))
                (count, end) = (count + 1, reader.position)
            }
            try reader.finish()
        } catch {
            guard error == .truncated else { throw error }
        }
        pending = Array(pending[end...])
        return chunks
    }

    /// Returns the header if the token was complete.
    package func finish() throws(WireError) -> AuditCard {
        guard let card, count == card.chunkCount else { throw .truncated }
        return card
    }
}
