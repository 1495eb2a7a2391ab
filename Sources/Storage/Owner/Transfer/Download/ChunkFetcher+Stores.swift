import QuloudCore

/// Own stores are asked whatever the catalog says of them, since that costs next to nothing.
extension ChunkFetcher {
    /// Which stores are asked before the peers, and which after them.
    struct StoreOrder {
        var first: [KnownStore] = []
        var last: [KnownStore] = []
    }

    /// A disk is faster than any peer, but a drill is to test the peers. Downloads from a bucket cost money.
    func storeOrder(for chunk: ChunkID) async throws(CatalogError) -> StoreOrder {
        let attached = context.stores.attached
        let (disks, buckets) = (attached.filter { !$0.store.site.isBucket }, attached.filter(\.store.site.isBucket))
        let isDrill = !context.settings.usesKeptChunks
        guard isDrill || !buckets.isEmpty, !context.settings.isAlone, context.client.waitsForBroker,
            try await context.catalog.chunks([chunk])[chunk].map({ $0.spareNow >= 0 }) == true
        else { return StoreOrder(first: disks + buckets) }
        return isDrill ? StoreOrder(last: disks + buckets) : StoreOrder(first: disks, last: buckets)
    }

    func fromStores<Value: Sendable>(
        _ stores: [KnownStore], _ chunk: ChunkHandle, _ search: inout Search,
        _ body: @Sendable (UnsafeRawBufferPointer) -> Value
    ) async throws -> Value? {
        for store in stores {
            switch try await ask(store.id, for: chunk, NodeSilence.patience, &search, body) {
            case .success(let value): return value
            case .failure(let error):
                let replicas = try await context.catalog.replicas(of: [chunk.id])[chunk.id, default: []]
                if let replica = replicas.first(where: { $0.node == store.id }) { await judge(replica, error) }
            }
        }
        return nil
    }
}
