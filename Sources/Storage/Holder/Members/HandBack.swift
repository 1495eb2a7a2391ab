import QuloudCore

/// Copies what a holder keeps for one member to a holder on a disk, under that one's key, with the member's heads.
package struct HandBack: Sendable {
    private let holder: HolderContext
    private let disk: HolderContext
    private let member: [UInt8]

    /// - Parameter member: its tag at `holder`.
    package init(from holder: HolderContext, member: [UInt8], to disk: HolderContext) {
        self.holder = holder
        self.member = member
        self.disk = disk
    }

    /// - Parameter saved: all heads of the holder.
    package func run(heads saved: [SavedHead]) async throws -> (taken: TakenOver, heads: Int) {
        // First, so that no head is newer than the data.
        let own = try await own(among: saved)
        let taken = try await TakeOver(disk, from: holder, member: member).run()
        var heads = 0
        for (record, chunks) in own {
            guard let key = try? CatalogHead.verified(record).key else { continue }
            let copies = try await disk.index.holdings(of: chunks).values.joined().map { Voucher($0.key, of: $0.chunk) }
            let old = try await disk.heads.head(for: key)
            if try await disk.heads.keep(record, for: key, vouchedBy: copies, replacing: old, at: disk.time.now) {
                heads += 1
            }
        }
        return (taken, heads)
    }

    /// A head is the member's if its chunks vouch for it.
    private func own(among saved: [SavedHead]) async throws -> [(record: [UInt8], chunks: [ChunkID])] {
        var own: [(record: [UInt8], chunks: [ChunkID])] = []
        for head in saved {
            let keys = Set(head.vouchers.map(\.key))
            let named = try await holder.index.holdings(of: head.vouchers.compactMap(\.chunk)).values.joined()
            let alone = try await holder.index.holdings(in: keys.map { BlobPlace(alone: $0).pack })
            let chunks = (named + alone).filter { keys.contains($0.key) && $0.memberTag == member }.map(\.chunk)
            if !chunks.isEmpty { own.append((head.record, chunks)) }
        }
        return own
    }
}
