package import QuloudCore
import Synchronization

extension InMemoryOwnerCatalog: ReleaseCatalog {
    package func numbers(of chunks: [ChunkID]) async throws(CatalogError) -> [ChunkID: Int] {
        state.withLock { state in
            var found: [ChunkID: Int] = [:]
            for chunk in chunks where state.chunks[chunk] != nil { found[chunk] = state.places[chunk] }
            return found
        }
    }

    package func lastChunkNumber() async throws(CatalogError) -> Int { state.withLock { $0.numbers.values.max() ?? 0 } }

    package func chunks(numberedAfter number: Int, limit: Int) async throws(CatalogError) -> [NumberedChunk] {
        chunks(after: number, limit: limit, areSettled: true)
    }

    package func unfinishedChunks(numberedAfter number: Int, limit: Int) async throws(CatalogError) -> [NumberedChunk] {
        chunks(after: number, limit: limit, areSettled: false)
    }

    private func chunks(after number: Int, limit: Int, areSettled: Bool) -> [NumberedChunk] {
        state.withLock { state in
            let found = state.numbers.filter { $0.value > number && ($0.value <= state.settled) == areSettled }
            return found.sorted { $0.value < $1.value }.prefix(max(limit, 0)).map { id, number in
                NumberedChunk(number: number, id: id, sealedSize: state.chunks[id]?.sealedSize ?? 0)
            }
        }
    }

    package func letGo(_ chunks: [ChunkID]) async throws(CatalogError) {
        state.withLock { state in
            for id in chunks.flatMap({ (state.pieces.removeValue(forKey: $0) ?? []) + [$0] }) {
                for replica in state.replicas[id, default: [:]].values { Self.release(replica, &state) }
                if let fingerprint = state.chunks[id]?.fingerprint { state.byFingerprint[fingerprint] = nil }
                state.replicas[id] = nil
                state.placedOnce.remove(id)
                state.chunks[id] = nil
                state.numbers[id] = nil
                state.sources[id] = nil
                state.sealed[id] = nil
                state.paths[id] = nil
                state.tallies[id] = nil
            }
        }
    }

    package func letGo(_ copies: [ReplicaID]) async throws(CatalogError) {
        state.withLock { state in
            for copy in copies {
                guard let replica = state.replicas[copy.chunk]?.removeValue(forKey: copy.node) else { continue }
                Self.release(replica, &state)
                if state.chunks[copy.chunk]?.piece == nil { state.placedOnce.insert(copy.chunk) }
            }
        }
    }

    private static func release(_ replica: Replica, _ state: inout State) {
        if case .lost(let reason, _) = replica.state, reason.leavesNothing { return }
        guard let chunk = state.chunks[replica.chunk], state.releases[replica.id] == nil else { return }
        state.releases[replica.id] = State.Release(
            epoch: chunk.epoch, contentKey: chunk.contentKey, size: chunk.sealedSize, leaseUntil: replica.leaseUntil)
    }

    package func arePending(_ chunks: [ChunkID], at node: NodeID) async throws(CatalogError) -> Set<ChunkID> {
        state.withLock { state in Set(chunks.filter { state.releases[ReplicaID($0, at: node)] != nil }) }
    }

    package func pendingReleases() async throws(CatalogError) -> [NodeID: PendingReleases] {
        state.withLock { state in
            var pending: [NodeID: PendingReleases] = [:]
            for (copy, release) in state.releases {
                pending[copy.node, default: PendingReleases()].copies += 1
                pending[copy.node, default: PendingReleases()].bytes += Int64(release.size)
            }
            return pending
        }
    }

    package func releases(
        at node: NodeID, by moment: Timestamp, limit: Int
    ) async throws(CatalogError) -> [ChunkHandle] {
        let found = state.withLock { $0.releases.filter { $0.key.node == node && $0.value.notBefore <= moment } }
        return found.map { ChunkHandle($0.key.chunk, in: $0.value.epoch) }.sorted { $0.id < $1.id }.prefix(
            max(limit, 0)
        )
        .map(\.self)
    }

    package func noteReleased(_ chunks: [ChunkID], at node: NodeID) async throws(CatalogError) {
        state.withLock { state in
            for chunk in chunks { state.releases[ReplicaID(chunk, at: node)] = nil }
        }
    }

    package func postponeReleases(_ chunks: [ChunkID: Timestamp], at node: NodeID) async throws(CatalogError) {
        state.withLock { state in
            for (chunk, moment) in chunks { state.releases[ReplicaID(chunk, at: node)]?.notBefore = moment }
        }
    }

    package func hastenReleases(at node: NodeID) async throws(CatalogError) {
        state.withLock { state in
            for copy in state.releases.keys where copy.node == node {
                state.releases[copy]?.notBefore = Timestamp(seconds: 0)
            }
        }
    }

    package func dropReleases(endedBefore moment: Timestamp) async throws(CatalogError) {
        state.withLock { state in state.releases = state.releases.filter { $0.value.leaseUntil >= moment } }
    }
}
