import QuloudCore

/// Copies at nodes that are leaving. Each is let go once as many others are wanted have proved theirs lately: neither a receipt nor an
/// old proof of a node that may be dead by now is a reason to give up a copy that is good.
struct LeavingCopies: Sendable {
    private let context: OwnerContext
    private let notices: [NodeID: LeaveNotice]
    /// Nodes that nothing is to stay at.
    private let going: Set<NodeID>
    /// A proof that is older says little of a node.
    private static let proofAge: Duration = .seconds(86_400)
    private static let pageSize = 512

    init(_ context: OwnerContext, _ notices: [NodeID: LeaveNotice]) {
        self.context = context
        self.notices = notices
        going = Set(notices.filter(\.value.isWhole).keys)
    }

    /// Returns how many were let go, and how many are needed yet.
    func letGo() async throws -> (gone: Int, left: Int) {
        var (gone, left) = (0, 0)
        // Nodes that let the last question go by prove nothing now.
        let silent = Set(try await context.catalog.silences().keys)
        for (node, notice) in notices.sorted(by: { $0.key < $1.key }) {
            let before = left
            var pages = context.catalog.replicaPages(on: node, of: Self.pageSize)
            var wanted = notice.bytes
            while wanted > 0, let page = try await pages.next() {
                try Task.checkCancellation()
                let chunks = try await context.catalog.chunks(page.map(\.chunk))
                let copies = page.prefix { copy in
                    defer { wanted -= Int64(chunks[copy.chunk]?.sealedSize ?? 0) }
                    return wanted > 0
                }
                let free = try await replaced(Array(copies), chunks, besides: silent)
                if !free.isEmpty { try await context.catalog.letGo(free) }
                gone += free.count
                left += copies.count - free.count
            }
            if left == before, notice.isWhole, !context.destinations[node].wasSwept {
                context.destinations.apply(.swept, to: node)
                _ = try await context.releaseLock.releasing(context.time) { try await sweep(node) }
            }
            // It lets go of what it would have guarded.
            try await context.catalog.hastenReleases(at: node)
        }
        _ = try await ReleaseChunks(context).run(at: Set(notices.keys))
        return (gone, left)
    }

    /// The same for strangers' replicas that others have made unnecessary.
    func letGo(of strangers: StrangerCopies) async throws -> (gone: Int, left: Int) {
        var (gone, left) = (0, 0)
        let silent = Set(try await context.catalog.silences().keys)
        for node in strangers.holders.sorted() {
            var pages = context.catalog.replicaPages(on: node, of: Self.pageSize)
            while let page = try await pages.next() {
                try Task.checkCancellation()
                let chunks = try await context.catalog.chunks(page.map(\.chunk))
                let surplus = try await strangers.surplus(among: page, chunks)
                let free = try await replaced(surplus, chunks, besides: silent)
                if !free.isEmpty { try await context.catalog.letGo(free) }
                gone += free.count
                left += surplus.count - free.count
            }
        }
        if gone > 0 { _ = try await ReleaseChunks(context).run(at: strangers.holders) }
        return (gone, left)
    }

    /// Those that enough others have proved; what others have not proved lately is asked for at once.
    private func replaced(
        _ copies: [Replica], _ chunks: [ChunkID: CatalogChunk], besides silent: Set<NodeID>
    ) async throws(CatalogError) -> [ReplicaID] {
        let now = context.time.now
        let replicas = try await context.catalog.replicas(of: copies.map(\.chunk))
        var (free, doubtful): ([ReplicaID], [ReplicaChange]) = ([], [])
        let inStores = try await context.catalog.keptOnlyByStores(among: Array(chunks.values))
        for copy in copies {
            guard !inStores.contains(copy.chunk) else {
                free.append(copy.id)
                continue
            }
            let others = replicas[copy.chunk, default: []].filter {
                $0.state.counts && $0.node != copy.node && !going.contains($0.node)
                    && context.destinations[$0.node].replicasCount(for: .repair)
            }
            let proved = others.filter {
                $0.state == .valid && !silent.contains($0.node) && $0.provenAt.isWithin(Self.proofAge, before: now)
            }
            if let chunk = chunks[copy.chunk], proved.count >= chunk.quorum {
                free.append(copy.id)
            } else {
                let known = Set(proved.map(\.node))
                doubtful += others.filter { !known.contains($0.node) }.map { ReplicaChange($0, .hasten(to: now)) }
            }
        }
        if !doubtful.isEmpty { try await context.catalog.apply(doubtful) }
        return free
    }

    /// A node may have copies that no row tells of, since a receipt was lost: it is asked to let go of every chunk that it is not to have.
    private func sweep(_ node: NodeID) async throws {
        var position = 0
        while true {
            try Task.checkCancellation()
            let page = try await context.catalog.chunks(numberedAfter: position, limit: 256)
            guard let last = page.last else { return }
            position = last.number
            let ids = page.map(\.id)
            let all = try await ids + context.catalog.pieces(of: ids).values.joined().map(\.id)
            let rows = try await context.catalog.replicas(of: all)
            let strays = all.filter { id in !rows[id, default: []].contains { $0.node == node } }
            guard !strays.isEmpty else { continue }
            let handles = try await context.handles(of: strays)
            guard try await ReleaseChunks(context).ask(node, for: handles) != nil else { return }
        }
    }
}
