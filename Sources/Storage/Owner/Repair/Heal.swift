import QuloudCore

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
}

/// Places new replicas for those that were lost or never came, from the unchanged source or from a replica that is left.
package struct Heal: Sendable {
    private let context: OwnerContext
    private let tree: any SourceTree
    private let turn: Turn
    private let slices: Slices
    private let observer: Observer
    private let history: HistoryGuard
    private let supply: ChunkSupply

    package init(_ context: OwnerContext, tree: any SourceTree, turn: Turn = .unshared, observer: @escaping Observer) {
        slices = Slices(context, turn: turn)
        self.context = context
        // A hung disk must not keep the peers from their replicas.
        history = HistoryGuard(context, storePatience: StallRule.patience)
        supply = ChunkSupply(context, tree: tree, observer: observer)
        self.tree = tree
        self.turn = turn
        self.observer = observer
    }

    package func run() async throws -> HealResult {
        var result = HealResult()
        if !context.stores.isEmpty { try await LearnSnapshots(context).run() }
        let written = try await FillStores(context, tree: tree, turn: turn, observer: observer).run()
        if context.settings.owedByPeers > 0 {
            result = try await replaceAndMove()
            result.replicasPlaced += try await copyOffSite()
            try await relieveStrangers(&result)
        } else {
            result.unrecoverable = try await chunksWithoutCopy()
        }
        result.storeCopies = written
        result.fetchedBytes = await supply.fetchedBytes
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
        let unsent = lost.isEmpty ? [] : try await context.unsentHistory()
        return lost.filter { !unsent.contains($0) }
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
        guard !context.settings.site.isEmpty else { return 0 }
        let site = HolderStates(try await context.catalog.summary(), in: context).atThisSite
        let holding = site.intersection(try await context.holdingNodes())
        guard !holding.isEmpty, try await !Discovery(context).takers().isSubset(of: site) else { return 0 }
        var placed = 0
        for node in holding.sorted() { placed += try await pass(.offSite(node), besides: site).replicasPlaced }
        return placed
    }

    /// A stranger's replica is released only once its replacement has passed an audit, so in a later repair.
    private func relieveStrangers(_ result: inout HealResult) async throws {
        guard let strangers = try await StrangerCopies(context) else { return }
        let members = strangers.successors(among: try await Discovery(context).takers())
        for node in strangers.holders.sorted() where !members.isEmpty {
            let moved = try await pass(.stranger(node, to: members), besides: strangers.holders)
            result.replicasPlaced += moved.replicasPlaced
        }
        let (gone, left) = try await LeavingCopies(context, [:]).letGo(of: strangers)
        result.moved += gone
        result.unmoved += left
    }

    private func replaceAndMove() async throws -> HealResult {
        try await context.catalog.setQuorum(to: context.settings.usualQuorum ?? context.settings.quorum)
        try await LearnSnapshots(context).run()
        var result = HealResult()
        let leaving = try await afterReleases(try await RollCall(context).run().leaving)
        let going = Set(leaving.filter(\.value.isWhole).keys)
        // What an earlier run placed elsewhere is proved by now, whether anybody has room or not.
        let moves = leaving.isEmpty ? (0, 0) : try await LeavingCopies(context, leaving).letGo()
        if try await !context.catalog.chunksBelowQuorum(after: nil, limit: 1).isEmpty {
            result = try await pass(.belowQuorum(isLast: false), besides: going)
            // Fetching may have shown more losses.
            if try await stillBelow(besides: result) > 0 {
                // Those that were to take them did not: now those are asked, too, that lost them once.
                let last = try await pass(.belowQuorum(isLast: true), besides: going)
                result.replicasPlaced += last.replicasPlaced
                result.stillBelow = try await stillBelow(besides: last)
                result.unrecoverable = last.unrecoverable
                result.healed = max(0, result.chunks - result.stillBelow - result.unrecoverable.count)
            }
        }
        (result.moved, result.unmoved) = moves
        guard result.unmoved > 0, try await !Discovery(context).takers().isEmpty else { return result }
        for (node, notice) in leaving.sorted(by: { $0.key < $1.key }) {
            let moved = try await pass(.leaving(node, bytes: notice.bytes), besides: going.union([node]))
            result.replicasPlaced += moved.replicasPlaced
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

    private func pass(_ need: RepairPass.Need, besides leaving: Set<NodeID>) async throws -> HealResult {
        try await RepairPass(
            context: context, slices: slices, observer: observer, history: history, supply: supply, need: need,
            leaving: leaving
        ).run()
    }
}
