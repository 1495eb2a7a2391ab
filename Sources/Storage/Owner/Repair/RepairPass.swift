import QuloudCore

/// One walk through the catalog that uploads to the peers what they lack.
struct RepairPass: Sendable {
    /// Which chunks a pass places.
    enum Need: Sendable {
        /// On the last pass, also at nodes that lost them once.
        case belowQuorum(isLast: Bool)
        /// So much of what is there, in the order in which `LeavingCopies` lets it go.
        case leaving(NodeID, bytes: Int64)
        /// What a node at this site has, as far as holders elsewhere can take it.
        case offSite(NodeID)
        /// What a stranger has, as far as these members can take it.
        case stranger(NodeID, to: Set<NodeID>)

        var bytes: Int64 { if case .leaving(_, let bytes) = self { bytes } else { .max } }
        var isLast: Bool { if case .belowQuorum(true) = self { true } else { false } }

        /// In the catalog's order, after the given one.
        func page(after position: ChunkID?, of catalog: any OwnerCatalog) async throws(CatalogError) -> [CatalogChunk] {
            switch self {
            case .belowQuorum: return try await catalog.chunksBelowQuorum(after: position, limit: RepairPass.pageSize)
            case .leaving(let node, _), .offSite(let node), .stranger(let node, _):
                let copies = try await catalog.replicas(
                    after: position.map { ($0, node) }, on: node, limit: RepairPass.pageSize)
                let chunks = try await catalog.chunks(copies.map(\.chunk))
                return copies.compactMap { chunks[$0.chunk] }
            }
        }
    }
    private static let pageSize = 64

    let context: OwnerContext
    let slices: Slices
    let observer: Observer
    /// The passes of a repair share these two, so that they do not each wait for a silent holder.
    let history: HistoryGuard
    let supply: ChunkSupply
    let need: Need
    /// Nodes whose copies are to have a place elsewhere.
    let leaving: Set<NodeID>

    func run() async throws -> HealResult {
        try await TransferProgress.showing(
            HealProgress(), context.limits, context.time, to: observer, report: { $1(.heal($0)) }
        ) {
            try await run($0)
        }
    }

    private func run(_ progress: ProgressMeter<HealProgress>) async throws -> HealResult {
        let target = UploadTarget(peersOf: context)
        let upload = try await UploadRun(context, to: [target], for: .repair, memoryMax: context.settings.memoryMax) {
            count, _ in
            progress.update { $0.replicasPlaced += count }
        }
        let takers = try await running(beside: [history.check], Discovery(context).takers)
        // Whose clock is off takes nothing.
        let holders = takers.subtracting(context.clock.off.keys).filter(target.admits)
        var (result, summary) = try await upload.run { try await feed(upload, for: holders, progress) }
        result.healed += summary.complete
        result.replicasPlaced = summary.replicas
        result.stillBelow = result.chunks - result.healed - result.unrecoverable.count
        progress.finish()
        for note in summary.notes { observer(.note(note)) }
        return result
    }

    private func feed(
        _ upload: UploadRun, for holders: Set<NodeID>, _ progress: ProgressMeter<HealProgress>
    ) async throws -> HealResult {
        var unlisted = UnlistedCopies(context, supply.resealer)
        var result = HealResult()
        var position: ChunkID?
        var left = need.bytes
        while left > 0, case let page = try await need.page(after: position, of: context.catalog), !page.isEmpty {
            let owed = page.filter(\.reach.includesMembers)
            if case .belowQuorum(isLast: false) = need { try await unlisted.learn(owed) }
            await supply.expect(owed)
            let replicas = try await context.catalog.replicas(of: page.map(\.id))
            for chunk in page where left > 0 {
                position = chunk.id
                left -= Int64(chunk.sealedSize)
                result.chunks += 1
                progress.update { $0.chunks += 1 }
                guard chunk.reach.includesMembers else {
                    if case .belowQuorum = need { result.unrecoverable.append(chunk.id) } else { result.healed += 1 }
                    if try await upload.yields(by: slices) { break }
                    continue
                }
                let lack = try await lack(of: chunk, replicas[chunk.id, default: []], among: holders)
                guard let lack else {
                    result.healed += 1
                    continue
                }
                // Reading the source again for nobody would be in vain.
                guard !holders.isSubset(of: lack.excluded) else { continue }
                if let sealed = try await supply.forPeers(chunk) {
                    try await upload.upload(chunk.id, peers: orders(of: chunk, sealed, lack), family: lack.pieces)
                } else if chunk.storeCopies == 0 {
                    // Otherwise a disk that is away may still have it.
                    result.unrecoverable.append(chunk.id)
                }
                // Other work may change the rest of the page.
                if try await upload.yields(by: slices) { break }
            }
        }
        return result
    }

    /// What the peers lack of one chunk.
    private struct Lack {
        /// Nil for whole copies.
        let pieces: MissingPieces?
        let wanted: Int
        let excluded: Set<NodeID>
        let group: [UInt8]
    }

    /// Nil if nothing is missing.
    private func lack(of chunk: CatalogChunk, _ replicas: [Replica], among holders: Set<NodeID>) async throws -> Lack? {
        let missing = try await MissingPieces(chunk, in: context.catalog, besides: leaving)
        let known = missing?.replicas ?? replicas.filter { context.destinations[$0.node].replicasCount(for: .repair) }
        let here = known.count { $0.state.counts && !leaving.contains($0.node) }
        var wanted = missing?.numbers.count ?? chunk.quorum - here
        guard wanted > 0 else { return nil }
        let family = try await family(of: chunk)
        var excluded = Self.excluded(known, wanted: need.isLast ? .max : wanted, holders: holders).union(family.nodes)
        if case .offSite = need {
            excluded.formUnion(leaving)
            wanted = min(wanted, holders.subtracting(excluded).count)
        }
        if case .stranger(_, let members) = need {
            excluded.formUnion(holders.subtracting(members))
            wanted = min(wanted, holders.subtracting(excluded).count)
        }
        return Lack(pieces: missing, wanted: wanted, excluded: excluded, group: family.group)
    }

    private func orders(of chunk: CatalogChunk, _ sealed: [UInt8], _ lack: Lack) async throws -> [Placer.Order] {
        guard let pieces = lack.pieces else {
            let order = Placer.Order(
                sealed: sealed, chunk: chunk, news: nil, wanted: lack.wanted, excluded: lack.excluded, group: lack.group
            )
            return [order]
        }
        let proofs = try await context.vaults.ownership(of: chunk.epoch).proofs
        return pieces.orders(from: sealed, proofs: proofs, excluded: lack.excluded).orders
    }

    /// Where the other pieces are of the chunk that this is a piece of.
    private func family(of piece: CatalogChunk) async throws(CatalogError) -> (nodes: Set<NodeID>, group: [UInt8]) {
        guard let place = piece.piece, let whole = try await context.catalog.chunks([place.chunk])[place.chunk],
            let others = try await MissingPieces(whole, in: context.catalog)
        else { return ([], StoreRequest.noGroup) }
        return (Set(others.replicas.filter(\.state.counts).map(\.node)), others.group)
    }

    /// Never the nodes that hold it; nodes that lost it only when there are too few others.
    static func excluded(_ known: [Replica], wanted: Int, holders: Set<NodeID>) -> Set<NodeID> {
        let holding = Set(known.filter { $0.state.counts }.map(\.node))
        let all = Set(known.map(\.node))
        return holders.subtracting(all).count >= wanted ? all : holding
    }
}
