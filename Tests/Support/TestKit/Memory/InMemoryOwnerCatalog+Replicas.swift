package import QuloudCore
import Synchronization

extension InMemoryOwnerCatalog: ReplicaCatalog {
    package func record(_ accepted: [AcceptedReplica]) async throws(CatalogError) {
        state.withLock { state in
            for one in accepted {
                Self.learn(one.node, &state)
                state.forgetSurplus(besides: one.replica.id)
                guard state.chunks[one.replica.chunk] != nil, state.nodes[one.replica.node] != nil,
                    !state.hasAnotherPiece(one.replica.id)
                else { continue }
                state.replicas[one.replica.chunk, default: [:]][one.replica.node] = one.replica
                state.releases[one.replica.id] = nil
                if let whole = state.chunks[one.replica.chunk]?.piece?.chunk, state.current(whole)?.isThere == true {
                    state.placedOnce.insert(whole)
                }
            }
        }
    }

    @discardableResult
    package func apply(_ changes: [ReplicaChange]) async throws(CatalogError) -> [Replica] {
        state.withLock { state in
            changes.compactMap { change in
                guard let row = state.replicas[change.chunk]?[change.node], let after = change.applied(to: row) else {
                    return nil
                }
                if !row.state.counts, after.state.counts, state.hasAnotherPiece(row.id) { return nil }
                state.replicas[change.chunk]?[change.node] = after
                return after
            }
        }
    }

    package func replicas(of chunks: [ChunkID]) async throws(CatalogError) -> [ChunkID: [Replica]] {
        state.withLock { state in
            var found: [ChunkID: [Replica]] = [:]
            for chunk in chunks {
                found[chunk] = state.replicas[chunk]?.values.sorted { $0.node < $1.node }
            }
            return found
        }
    }

    package func replicasDue(
        by moment: Timestamp, on node: NodeID, limit: Int
    ) async throws(CatalogError) -> [Replica] {
        let due = state.withLock { $0.allCounting.filter { $0.node == node && $0.nextAudit <= moment } }
        return Array(due.sorted { $0.nextAudit < $1.nextAudit }.prefix(max(limit, 0)))
    }

    package func replicasDue(
        after moment: Timestamp, on node: NodeID, limit: Int
    ) async throws(CatalogError) -> [Replica] {
        let later = state.withLock { $0.allCounting.filter { $0.node == node && $0.nextAudit > moment } }
        return Array(later.sorted { $0.nextAudit < $1.nextAudit }.prefix(max(limit, 0)))
    }

    package func nextAudits() async throws(CatalogError) -> [NodeID: Timestamp] {
        let all = state.withLock { state in state.allCounting.filter { state.roles[$0.node] == nil } }
        return Dictionary(grouping: all, by: \.node).compactMapValues { $0.map(\.nextAudit).min() }
    }

    package func replicas(
        after position: (chunk: ChunkID, node: NodeID)?, on node: NodeID?, limit: Int
    ) async throws(CatalogError) -> [Replica] {
        let found = state.withLock { state in
            state.allCounting.filter { replica in
                guard node == nil || replica.node == node else { return false }
                guard let position else { return true }
                return (state.place(replica.chunk), replica.node) > (state.place(position.chunk), position.node)
            }
        }
        return Array(found.prefix(max(limit, 0)))
    }

    package func replicas(at positions: [Double]) async throws(CatalogError) -> [Replica] {
        state.withLock { state in
            let all = state.allCounting
            guard !all.isEmpty else { return [] }
            var drawn: [Replica] = []
            for position in positions {
                let scaled = (position.isFinite ? min(max(position, 0), 1) : 0) * Double(all.count)
                let replica = all[min(Int(scaled), all.count - 1)]
                if !drawn.contains(where: { $0.chunk == replica.chunk && $0.node == replica.node }) {
                    drawn.append(replica)
                }
            }
            return drawn
        }
    }

    package func replicasExpiring(
        from start: Timestamp, before end: Timestamp, on node: NodeID,
        after position: (end: Timestamp, chunk: ChunkID)?,
        limit: Int
    ) async throws(CatalogError) -> [Replica] {
        let ending = state.withLock { state in
            state.allCounting.filter { replica in
                guard replica.node == node, replica.leaseUntil >= start, replica.leaseUntil < end else { return false }
                return position.map {
                    (replica.leaseUntil, state.place(replica.chunk)) > ($0.end, state.place($0.chunk))
                } ?? true
            }
        }
        return Array(ending.sorted { $0.leaseUntil < $1.leaseUntil }.prefix(max(limit, 0)))
    }

    package func replicasLostBySilence(
        on node: NodeID, after chunk: ChunkID?, limit: Int
    ) async throws(CatalogError) -> [Replica] {
        let lost = state.withLock { state in
            state.replicas.values.compactMap { $0[node] }.filter { replica in
                guard case .lost(.silent, _) = replica.state else { return false }
                return chunk.map { state.place(replica.chunk) > state.place($0) } ?? true
            }.sorted { state.place($0.chunk) < state.place($1.chunk) }
        }
        return Array(lost.prefix(max(limit, 0)))
    }

    package func nodes() async throws(CatalogError) -> [KnownNode] {
        state.withLock { state in state.nodes.values.filter { state.roles[$0.id] == nil }.sorted { $0.id < $1.id } }
    }

    package func setRole(_ role: StoreRole?, of store: KnownNode) async throws(CatalogError) {
        state.withLock { state in
            let id = store.id
            if role != nil { Self.learn(store, &state) }
            guard state.roles[id] != role else { return }
            (state.roles[id], state.silences[id]) = (role, nil)
            for chunk in state.replicas.keys where state.replicas[chunk]?[id] != nil {
                state.replicas[chunk]?[id]?.leaseUntil = store.lastSeen.advanced(by: OwnStore.lease)
                if role == nil { state.replicas[chunk]?[id] = nil }
            }
            guard role == nil else { return }
            (state.nodes[id], state.headKeepers[id]) = (nil, nil)
            state.releases = state.releases.filter { $0.key.node != id }
        }
    }

    package func chunks(lackingAt store: NodeID, numbered numbers: Range<Int>, withUnplaced: Bool)
        async throws(CatalogError)
        -> [CatalogChunk]
    {
        state.withLock { state in
            let lacking = (withUnplaced ? Set(state.numbers.keys) : state.placed).filter { id in
                let copy = state.replicas[id]?[store]?.state
                return numbers.contains(state.place(id)) && copy != .valid && copy != .unproved
                    && state.chunks[id]?.reach.includes(store: store) == true
            }
            return lacking.sorted { state.place($0) < state.place($1) }.compactMap { state.current($0) }
        }
    }

    package func saw(_ nodes: [KnownNode]) async throws(CatalogError) {
        state.withLock { state in
            for node in nodes { Self.learn(node, &state) }
        }
    }

    package func silences() async throws(CatalogError) -> [NodeID: Silence] { state.withLock(\.silences) }

    @discardableResult
    package func missed(
        _ missed: [MissedAnswer], at moment: Timestamp
    ) async throws(CatalogError) -> [NodeID: Silence] {
        state.withLock { state in
            var now: [NodeID: Silence] = [:]
            for one in missed where state.nodes[one.node] != nil {
                var silence = state.silences[one.node] ?? Silence()
                silence.lasting += .milliseconds(max(0, one.span.wholeMilliseconds))
                silence.owesProof = silence.owesProof || one.owesProof
                silence.missedAt = moment
                state.silences[one.node] = silence
                now[one.node] = silence
            }
            return now
        }
    }

    package func answered(_ nodes: [NodeID], challenge: Bool) async throws(CatalogError) {
        state.withLock { state in
            for node in nodes where challenge || state.silences[node]?.owesProof == false {
                state.silences[node] = nil
            }
        }
    }

    package func giveUp(
        _ node: NodeID, silentFor least: Duration, at moment: Timestamp, limit: Int
    ) async throws(CatalogError) -> Int {
        state.withLock { state in
            guard let silence = state.silences[node], silence.lasting >= least else { return 0 }
            let lost = state.allCounting.filter { $0.node == node }.prefix(max(limit, 0))
            for replica in lost { state.replicas[replica.chunk]?[node]?.state = .lost(.silent, at: moment) }
            return lost.count
        }
    }

    /// Loses a row, as an old copy of a catalog has.
    package func forget(_ copy: ReplicaID) { state.withLock { $0.replicas[copy.chunk]?[copy.node] = nil } }

    private static func learn(_ node: KnownNode, _ state: inout State) {
        var learned = node
        if let known = state.nodes[node.id] { learned.lastSeen = max(known.lastSeen, node.lastSeen) }
        state.nodes[node.id] = learned
    }

    package func summary() async throws(CatalogError) -> CatalogSummary {
        state.withLock { state in
            var summary = CatalogSummary()
            summary.snapshots = state.snapshots.count
            let chunks = state.chunks.filter { $0.value.piece == nil }
            summary.chunks = chunks.count
            summary.chunksInPieces = chunks.values.count { $0.pieces != nil }
            summary.sealedBytes = chunks.values.reduce(0) { $0 + Int64($1.sealedSize) }
            summary.chunksUnplaced = Set(chunks.keys).subtracting(state.placed).count
            for chunk in state.placed.compactMap({ state.current($0) }) {
                if chunk.isBelowQuorum { summary.chunksBelowQuorum += 1 }
                if !chunk.isThere { summary.chunksWithoutReplica += 1 }
                if chunk.reach.includesMembers { summary.pendingReplicas += max(chunk.quorum - chunk.liveReplicas, 0) }
                guard chunk.reach != .everywhere else { continue }
                summary.reaches[chunk.reach, default: ReachSummary()].chunks += 1
                for copy in state.counting(chunk.id) where state.roles[copy.node] != nil {
                    guard copy.state == .valid || copy.state == .unproved else { continue }
                    summary.reaches[chunk.reach]?.soundCopies[copy.node, default: 0] += 1
                }
            }
            let incomplete = Set(
                state.chunks.keys.filter { id in
                    state.current(id).map { $0.piece == nil ? $0.isBelowQuorum : $0.liveReplicas == 0 } ?? false
                })
            let replicas = state.replicas.values.flatMap(\.values)
            summary.replicas = Self.counts(replicas.filter { state.roles[$0.node] == nil }, incomplete)
            let all = state.nodes.values.sorted { $0.id < $1.id }.map { node in
                let here = replicas.filter { $0.node == node.id }
                let counting = here.filter(\.state.counts)
                let bytes = counting.reduce(Int64(0)) { $0 + Int64(state.chunks[$1.chunk]?.sealedSize ?? 0) }
                return NodeSummary(
                    node: node, replicas: Self.counts(here, incomplete), sealedBytes: bytes,
                    oldestProof: counting.map(\.provenAt).min(), silence: state.silences[node.id] ?? Silence(),
                    profile: state.profiles[node.id])
            }
            summary.byNode = all.filter { state.roles[$0.node.id] == nil }
            summary.stores = all.compactMap { one in
                guard let role = state.roles[one.node.id] else { return nil }
                let wholes = replicas.count { $0.node == one.node.id && $0.state.counts && chunks[$0.chunk] != nil }
                return StoreSummary(one, role: role, wholeChunks: wholes)
            }
            return summary
        }
    }

    private static func counts(_ replicas: [Replica], _ incomplete: Set<ChunkID>) -> ReplicaCounts {
        var counts = ReplicaCounts()
        for replica in replicas {
            switch replica.state {
            case .valid: counts.valid += 1
            case .unproved: counts.unproved += 1
            case .suspect: counts.suspect += 1
            case .lost where incomplete.contains(replica.chunk): counts.lost += 1
            case .lost: break
            }
        }
        return counts
    }
}
