import QuloudCore
import QuloudHolder

extension StoreHolder {
    /// Throws if none of a few packs can be read. Opening a store reads no pack that its index knows, so it does not
    /// show whether such a fault is over.
    func requireReadablePacks() async throws {
        var packs = try await context.index.packs(.after(nil), limit: 8).map(\.pack)
        if packs.isEmpty { packs = try await medium.blobs.packs(after: nil, limit: 8) }
        for pack in packs {
            do {
                _ = try await medium.blobs.read(1, at: BlobPlace(pack, at: 0))
                return
            } catch {
                guard error.cause == .unreadable, !error.isArchived else { return }
                if pack == packs.last { throw error }
            }
        }
    }
}
