import QuloudCore
import QuloudZstd

package struct HealResult: Sendable, Equatable {
    /// Chunks found with fewer replicas than their quorum.
    package var chunks = 0
    package var healed = 0
    package var replicasPlaced = 0
    /// Copies that were written to own stores.
    package var storeCopies = 0
    /// Bytes that came from holders to be placed again.
    package var fetchedBytes: Int64 = 0
    /// Chunks that still have fewer replicas than wanted, for want of willing nodes.
    package var stillBelow = 0
    /// Chunks that neither the source nor any holder gave back.
    package var unrecoverable: [ChunkID] = []
    /// Copies that nodes which are leaving were told to let go, since others have proved theirs.
    package var moved = 0
    /// Copies that they keep yet.
    package var unmoved = 0
    /// Holders that have chunks and did not answer. Their copies are not replaced until the grace period is over.
    package var offlineHolders: Set<NodeID> = []
    package init() {}

    fileprivate mutating func take(_ pass: HealResult) {
        let (moved, unmoved) = (moved, unmoved)
        self = pass
        (self.moved, self.unmoved) = (moved, unmoved)
    }
}

/// Places new replicas for those that were lost or never came, from the unchanged source or from a replica that is left.
package struct Heal: Sendable {
    private let context: OwnerContext
    private let tree: any SourceTree
    private let turn: Turn
    private let slices: Slices
    private let observer: Observer

    package init(_ context: OwnerContext, tree: any SourceTree, turn: Turn = .unshared, observer: @escaping Observer) {
        slices = Slices(context, turn: turn)
        self.context = context.forNewWork()
        self.tree = tree
        self.turn = turn
        self.observer = observer
    }

    package func run() async throws -> HealResult {
        var result = HealResult()
        if !context.stores.isEmpty { try await LearnSnapshots(context).run() }
        let written = try await FillStores(context, tree: tree, turn: turn, observer: observer).run()
        if context.settings.isAlone {
            result.unrecoverable = try await chunksWithoutCopy()
        } else {
            result = try await replaceAndMove()
        }
        result.storeCopies = written
        result.replicasPlaced += try await copyOffSite()
        if result.replicasPlaced > 0 { try await spreadHead() }
        let summary = try await context.catalog.summary()
        result.offlineHolders = HolderStates(summary, in: context).offline.intersection(
            try await context.holdingNodes())
        return result
    }

    private func chunksWithoutCopy() async throws -> [ChunkID] {
        let count = try await context.catalog.summary().chunksWithoutReplica
        var lost: [ChunkID] = []
        var pages = context.catalog.pagesBelowQuorum(of: 1024)
        while lost.count < count, let page = try await pages.next() {
            lost += page.filter { !$0.isThere }.map(\.id)
        }
        return lost
    }

    /// Copies a node's chunks to other holders if some of them could not be restored without it.
    /// Returns how many still could not.
    /// - Parameter others: are about to go too.
    package func evacuate(_ node: NodeID, with others: Set<NodeID> = []) async throws -> Int {
        let going = others.union([node])
        func stranded() async throws -> Int {
            try await RestoreSurvey(context, without: going).counter.unrestorableChunks(on: node)
        }
        guard try await stranded() > 0 else { return 0 }
        if try await !Discovery(context).takers().isSubset(of: going) {
            let offline = HolderStates(try await context.catalog.summary(), in: context).offline
            _ = try await pass(.leaving(node, bytes: .max), besides: offline.union(going))
            try await spreadHead()
        }
        return try await stranded()
    }

    /// New holders need the catalog head, or a recovery would still depend on the old ones.
    private func spreadHead() async throws {
        if let head = try await context.catalog.head() { try await HeadKeeper(context).spread(head) }
    }

    /// Copies at this site do not count while a holder elsewhere has space. Returns how many replicas were uploaded.
    private func copyOffSite() async throws -> Int {
        guard !context.settings.site.isEmpty, !context.settings.isAlone else { return 0 }
        let site = HolderStates(try await context.catalog.summary(), in: context).atThisSite
        let holding = site.intersection(try await context.holdingNodes())
        guard !holding.isEmpty, try await !Discovery(context).takers().isSubset(of: site) else { return 0 }
        var placed = 0
        for node in holding.sorted() { placed += try await pass(.offSite(node), besides: site).replicasPlaced }
        return placed
    }

    private func replaceAndMove() async throws -> HealResult {
        try await context.catalog.setQuorum(to: context.settings.usualQuorum ?? context.settings.quorum)
        try await LearnSnapshots(context).run()
        var result = HealResult()
        let leaving = try await afterReleases(try await RollCall(context).run().leaving)
        let going = Set(leaving.filter(\.value.isWhole).keys)
        // What an earlier run placed elsewhere is proved by now, whether anybody has room or not.
        if !leaving.isEmpty { (result.moved, result.unmoved) = try await LeavingCopies(context, leaving).letGo() }
        if try await !context.catalog.chunksBelowQuorum(after: nil, limit: 1).isEmpty {
            let found = try await pass(.belowQuorum(isLast: false), besides: going)
            result.take(found)
            // Fetching may have shown more losses.
            if try await stillBelow(besides: found) > 0 {
                // Those that were to take them did not: now those are asked, too, that lost them once.
                let last = try await pass(.belowQuorum(isLast: true), besides: going)
                result.replicasPlaced += last.replicasPlaced
                result.fetchedBytes += last.fetchedBytes
                result.stillBelow = try await stillBelow(besides: last)
                result.unrecoverable = last.unrecoverable
                result.healed = max(0, result.chunks - result.stillBelow - result.unrecoverable.count)
            }
        }
        guard result.unmoved > 0, try await !Discovery(context).takers().isEmpty else { return result }
        for (node, notice) in leaving.sorted(by: { $0.key < $1.key }) {
            let need = Need.leaving(node, bytes: notice.bytes)
            let moved = try await pass(need, besides: going.union([node]))
            result.replicasPlaced += moved.replicasPlaced
            result.fetchedBytes += moved.fetchedBytes
        }
        return result
    }

    /// By the catalog, without what the pass could not get back.
    private func stillBelow(besides pass: HealResult) async throws(CatalogError) -> Int {
        max(pass.stillBelow, try await context.catalog.summary().chunksBelowQuorum - pass.unrecoverable.count)
    }

    /// What nobody needs any more goes first, guarded or not: a node that wants some of its room back may have enough then.
    private func afterReleases(_ notices: [NodeID: LeaveNotice]) async throws -> [NodeID: LeaveNotice] {
        guard !notices.isEmpty else { return notices }
        for node in notices.keys.sorted() { try await context.catalog.hastenReleases(at: node) }
        let before = try await context.catalog.pendingReleases()
        _ = try await ReleaseChunks(context).run(at: Set(notices.keys))
        let after = try await context.catalog.pendingReleases()
        return notices.reduce(into: [:]) { left, entry in
            let (node, notice) = entry
            guard !notice.isWhole else { return left[node] = notice }
            let bytes = notice.bytes - Int64((before[node]?.bytes ?? 0) - (after[node]?.bytes ?? 0))
            if bytes > 0 { left[node] = LeaveNotice(by: notice.by, bytes: bytes) }
        }
    }

    /// Which chunks a pass places.
    private enum Need: Sendable {
        /// On the last pass, also at nodes that lost them once.
        case belowQuorum(isLast: Bool)
        /// So much of what is there, in the order in which `LeavingCopies` lets it go.
        case leaving(NodeID, bytes: Int64)
        /// What a node at this site has, as far as holders elsewhere can take it.
        case offSite(NodeID)

        var bytes: Int64 { if case .leaving(_, let bytes) = self { bytes } else { .max } }
        var isLast: Bool { if case .belowQuorum(true) = self { true } else { false } }

        /// In the catalog's order, after the given one.
        func page(after position: ChunkID?, of catalog: any OwnerCatalog) async throws(CatalogError) -> [CatalogChunk] {
            switch self {
            case .belowQuorum: return try await catalog.chunksBelowQuorum(after: position, limit: Heal.pageSize)
            case .leaving(let node, _), .offSite(let node):
                let copies = try await catalog.replicas(
                    after: position.map { ($0, node) }, on: node, limit: Heal.pageSize)
                let chunks = try await catalog.chunks(copies.map(\.chunk))
                return copies.compactMap { chunks[$0.chunk] }
            }
        }
    }
    private static let pageSize = 64

    /// - Parameter leaving: nodes whose copies are to have a place elsewhere.
    private func pass(_ need: Need, besides leaving: Set<NodeID>) async throws -> HealResult {
        let mailbox = try await OwnerMailbox.fresh(context)
        let progress = ProgressMeter(HealProgress(), time: context.time) { [observer] in observer(.heal($0)) }
        let placer = Placer(context, mailbox: mailbox, memoryMax: context.settings.memoryMax) { count in
            progress.update { $0.replicasPlaced += count }
        }
        let here = try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await HistoryGuard(context).check() }
            let here = try await Discovery(context).takers()
            try await group.waitForAll()
            // Whose clock is off takes nothing.
            return here.subtracting(context.clock.off.keys).filter(context.mayUpload)
        }
        let (summary, found) = try await withThrowingTaskGroup(of: Part.self) { group in
            group.addTask { .placed(try await context.releaseLock.uploading(placer.run)) }
            group.addTask {
                let found = try await order(
                    need, from: placer, holders: here, besides: leaving, progress: progress)
                await placer.close()
                return .ordered(found)
            }
            var summary = PlacementSummary()
            var found = HealResult()
            for try await part in group {
                switch part {
                case .placed(let placed): summary = placed
                case .ordered(let ordered): found = ordered
                }
            }
            return (summary, found)
        }
        var result = found
        result.healed += summary.complete
        result.replicasPlaced = summary.replicas
        result.stillBelow = result.chunks - result.healed - result.unrecoverable.count
        progress.finish()
        for note in summary.notes { observer(.note(note)) }
        return result
    }

    private enum Part: Sendable {
        case placed(PlacementSummary)
        case ordered(HealResult)
    }

    private func order(
        _ need: Need, from placer: Placer, holders: Set<NodeID>, besides leaving: Set<NodeID>,
        progress: ProgressMeter<HealProgress>
    ) async throws -> HealResult {
        let resealer = SourceResealer(context, tree: tree)
        let fetcher = ChunkFetcher(context)
        var unlisted = UnlistedCopies(context, resealer)
        var result = HealResult()
        var position: ChunkID?
        var left = need.bytes
        while true {
            let page = try await need.page(after: position, of: context.catalog)
            guard let last = page.last, left > 0 else { return result }
            position = last.id
            if case .belowQuorum(isLast: false) = need { try await unlisted.learn(page) }
            let replicas = try await context.catalog.replicas(of: page.map(\.id))
            for chunk in page where left > 0 {
                left -= Int64(chunk.sealedSize)
                result.chunks += 1
                progress.update { $0.chunks += 1 }
                let missing = try await MissingPieces(chunk, in: context.catalog, besides: leaving)
                let known =
                    missing?.replicas
                    ?? replicas[chunk.id, default: []].filter { context.stores.countsTowardsQuorum($0.node) }
                let here = known.count { $0.state.counts && !leaving.contains($0.node) }
                var wanted = missing?.numbers.count ?? chunk.quorum - here
                guard wanted > 0 else {
                    result.healed += 1
                    continue
                }
                let family = try await family(of: chunk)
                var excluded = Self.excluded(known, wanted: need.isLast ? .max : wanted, holders: holders)
                    .union(family.nodes)
                if case .offSite = need {
                    excluded.formUnion(leaving)
                    wanted = min(wanted, holders.subtracting(excluded).count)
                }
                // Reading the source again for nobody would be in vain.
                guard !holders.isSubset(of: excluded) else { continue }
                guard let sealed = try await sealed(chunk, resealer, fetcher, &result) else {
                    // A disk that is away may still have it.
                    if chunk.storeCopies == 0 { result.unrecoverable.append(chunk.id) }
                    continue
                }
                if let missing {
                    let proofs = try await context.vaults.ownership(of: chunk.epoch).proofs
                    let orders = missing.orders(from: sealed, proofs: proofs, excluded: excluded).orders
                    _ = try await placer.place(orders, of: missing)
                } else {
                    try await placer.place(
                        Placer.Order(
                            sealed: sealed, chunk: chunk, news: nil, wanted: wanted, excluded: excluded,
                            group: family.group))
                }
                guard slices.isDue else { continue }
                try await endSlice(of: placer)
                // Other work may change the rest of the page.
                position = chunk.id
                break
            }
        }
    }

    private func endSlice(of placer: Placer) async throws {
        slices.end()
        _ = try await placer.flush()
        try await slices.beginNext()
        try await placer.resume()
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

    private func sealed(
        _ chunk: CatalogChunk, _ resealer: SourceResealer, _ fetcher: ChunkFetcher, _ result: inout HealResult
    ) async throws -> [UInt8]? {
        if let place = chunk.piece { return try await piece(chunk, place, resealer, fetcher, &result) }
        let remade = try await resealer.remade(chunk)
        if case .same(let sealed) = remade { return sealed }
        do {
            let fetched = try await fetcher.sealed(chunk.handle).bytes
            result.fetchedBytes += Int64(fetched.count)
            return fetched
        } catch is ChunkUnavailable {
            if chunk.storeCopies == 0 { observer(.note(Self.loss(of: chunk, remade))) }
            return nil
        }
    }

    /// From whoever has it, or worked out from the others.
    private func piece(
        _ chunk: CatalogChunk, _ place: PiecePlace, _ resealer: SourceResealer, _ fetcher: ChunkFetcher,
        _ result: inout HealResult
    ) async throws -> [UInt8]? {
        if let copy = try? await fetcher.piece(chunk, .known) {
            result.fetchedBytes += Int64(copy.count)
            return copy
        }
        guard let whole = try await context.catalog.chunks([place.chunk])[place.chunk],
            let cutter = PieceCutter(whole), let sealed = try await sealed(whole, resealer, fetcher, &result)
        else { return nil }
        let proofs = try await context.vaults.ownership(of: whole.epoch).proofs
        return cutter.cut(sealed, into: [place.number], proofs: proofs).first?.bytes
    }

    private static func loss(of chunk: CatalogChunk, _ remade: SourceResealer.Remade) -> Note {
        guard case .differs(let path, let library) = remade else {
            return Note(
                .chunkUnhealed, subject: "chunk \(chunk.id.short)", "cannot be repaired: no replica is left")
        }
        return Note(
            .chunkUnhealed, subject: String(decoding: path, as: UTF8.self),
            "cannot be repaired from this file: it was compressed with zstd \(text(library)), and zstd "
                + "\(text(Zstd.version)) gives different output; earlier snapshots have lost this content, and the "
                + "next backup uploads it again")
    }

    private static func text(_ library: UInt32) -> String {
        "\(library / 10_000).\(library / 100 % 100).\(library % 100)"
    }
}
