import QuloudCore

extension FillStores {
    /// A full store may release pruned chunks once it has a head that does not lead to them.
    func releaseSpace(at store: KnownStore) async throws {
        guard try await context.catalog.pendingReleases()[store.id] != nil, let head = try await context.catalog.head()
        else { return }
        let history = try await context.catalog.chunks(context.historyChunks().map(\.id)).values.sorted {
            $0.id < $1.id
        }
        do {
            _ = try await upload(to: store, for: .history) { run, supply in
                for chunk in history {
                    guard let sealed = try await supply.forStore(chunk) else { continue }
                    try await run.upload(chunk.id, stores: Placer.Order(whole: chunk, sealed))
                }
            }
        } catch  where StoreWriteFailure(error, at: store.store) != nil {
            return
        }
        _ = try await HeadKeeper(context).giveToStores(head, full: store.id)
    }
}
