import QuloudCore

extension FillStores {
    /// Gives a full store the newest head before its data, out of its reserve: its own head leads to pruned chunks. If
    /// not even that fits, the store keeps its head.
    package func giveHistory(to store: KnownStore) async throws {
        guard let head = try await context.catalog.head(), try await !context.storesWithNewestHead().contains(store.id)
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
        } catch  where context.noteFailedWrite(error, at: store.store) != nil {
            return
        }
        _ = try await HeadKeeper(context).giveToStores(head, full: store.id)
    }

    /// A bucket shows its cap only by refusing a write, so after this long nothing is known of it. The backup that failed
    /// stays a finding.
    private static let capRemembered: Duration = .seconds(600)

    /// Whether a store that lacks nothing is still full.
    func isStillFull(_ store: KnownStore) async throws -> Bool {
        guard store.status.writability.value == .full else { return false }
        guard store.store.kind.reportsSpace else {
            return context.time.uptime - (store.status.writability.since?.uptime ?? .zero) < Self.capRemembered
        }
        return try await !Discovery(context).ask(store.id, missedAfter: nil).takesChunks
    }

    /// What a store that has gone without some chunks is to get. It may have dropped the others for lack of space, and
    /// would fill up with them again. Nil for everything.
    func wantedChunks(for store: KnownStore) async throws -> WantedChunks? {
        guard store.record.lacksChunks, try await context.catalog.unlearnt().isEmpty,
            try await context.catalog.custody().isLearnt
        else { return nil }
        var wanted = WantedChunks(context)
        do { try await wanted.addHistory() } catch is ChunkUnavailable { return nil }
        return wanted
    }
}
