import QuloudCore
import QuloudOwner
import QuloudServices
import QuloudTestKit

/// `last-copy-kept`: the catalog forgets part of what it knew, and everything that can release a copy then runs.
extension StoreWorld {
    func checkLastCopies(after loss: CatalogLoss) async throws {
        let catalog = owner.disk.catalog
        let needed = try await neededChunks()
        let before = try await storedChunks()
        let kept = needed.filter { $0.isKept(among: before) }
        stage.log("the catalog forgets: \(loss)")
        let certain = draw { $0.one(of: needed.map(\.id)) }
        try await loss.strike(needed.map(\.id).filter { id in id == certain || draw { $0.chance(0.5) } }, in: catalog)
        stage.scheduler.pass(.seconds(2 * 86_400))
        let operations: [any Operation] = [AuditRequest(), PruneRequest(), AuditRequest(), HealRequest()]
        for operation in operations {
            _ = try? await owner.perform(operation)
            let stored = try await storedChunks()
            guard let gone = kept.first(where: { !$0.isKept(among: stored) }) else { continue }
            throw Violation(
                invariant: Invariant.lastCopyKept.rawValue,
                text: "\(type(of: operation).name) released the last copy of \(gone.id.short) after the loss of \(loss)"
            )
        }
        if !kept.isEmpty { reach(.storeForgotten) }
    }

    private struct Needed {
        let id: ChunkID
        let pieces: [ChunkID]
        let piecesNeeded: Int

        func isKept(among stored: Set<ChunkID>) -> Bool {
            stored.contains(id) || pieces.count(where: stored.contains) >= piecesNeeded
        }
    }

    private func neededChunks() async throws -> [Needed] {
        let context = owner.service.context
        var wanted = WantedChunks(context)
        for snapshot in try await owner.snapshots() { try? await wanted.add(snapshot) }
        let all = try await context.catalog.chunks(numberedAfter: 0, limit: 100_000)
        let ids = all.filter { wanted.contains($0.number) }.map(\.id)
        let (chunks, pieces) = (try await context.catalog.chunks(ids), try await context.catalog.pieces(of: ids))
        return ids.map {
            Needed(id: $0, pieces: pieces[$0, default: []].map(\.id), piecesNeeded: chunks[$0]?.pieces?.needed ?? 1)
        }
    }

    /// What any store or holder has outside its trash, by their own indexes.
    private func storedChunks() async throws -> Set<ChunkID> {
        var chunks: Set<ChunkID> = []
        for index in stores.map(\.index) + holders.map(\.index) {
            let holdings = try await index.holdings(after: nil, limit: 100_000)
            chunks.formUnion(holdings.filter { $0.state == .stored }.map(\.chunk))
        }
        return chunks
    }
}
