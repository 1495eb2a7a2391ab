package import QuloudCore

extension ChunkIndex {
    /// In order of key.
    package func holdings(after key: HoldingKey?, limit: Int) async throws(ChunkIndexError) -> [Holding] {
        let all = try await holdings(in: packs(.after(nil), limit: .max).map(\.pack))
        return Array(
            all.filter { holding in key.map { holding.key > $0 } ?? true }.sorted { $0.key < $1.key }.prefix(limit))
    }

    /// As if these rows had never been written.
    package func lose(_ keys: [HoldingKey]) async throws(ChunkIndexError) {
        let lost = try await holdings(after: nil, limit: .max).filter { keys.contains($0.key) }
        try await remove(lost)
        let changes = lost.flatMap { holding -> [PackChange] in
            let pack = holding.place.pack
            return [.dead(pack, blobs: -1, bytes: -Int64(holding.storedSize)), .length(pack, 0)]
        }
        try await commit([], changes + lost.map { .removed($0.place.pack) })
    }
}

extension Voucher {
    /// For `Sample.holding`.
    package static func numbered(_ number: UInt64) -> Voucher { Voucher(.numbered(number), of: nil) }
}
