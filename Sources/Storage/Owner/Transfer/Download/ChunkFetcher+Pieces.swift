import QuloudCore

/// Chunks that lie in pieces.
extension ChunkFetcher {
    /// nil for a chunk that does not lie in pieces.
    func pieceSearch(for chunk: ChunkID, _ ref: ChunkRef?) async throws -> PieceSearch? {
        var pieces = try await context.catalog.pieces(of: [chunk])[chunk, default: []]
        var whole = pieces.isEmpty ? nil : try await context.catalog.chunks([chunk])[chunk]
        if pieces.isEmpty, let ref, let told = context.told.list(of: chunk) {
            let learnt = LearntChunk(ref, .data, told).prepared(context.settings, at: context.time.now)
            (whole, pieces) = (learnt.chunk, learnt.pieces)
        }
        guard let cutter = whole.flatMap({ PieceCutter($0) }) else { return nil }
        let replicas = try await context.catalog.replicas(of: pieces.map(\.id))
        let sources = pieces.map { piece in
            let own = replicas[piece.id, default: []]
            let nodes = own.filter(\.state.counts).map(\.node)
            let records = nodes.map { context.destinations[$0] }
            let ranks = records.filter { !$0.downloadWait.isSilent(at: context.time.uptime) }.map(\.paces.downloadRank)
            return PieceSource(piece: piece, replicas: own, nodes: nodes, rank: ranks.min() ?? .max)
        }
        return PieceSearch(chunk: chunk, cutter: cutter, sources: sources.bestFirst)
    }

    /// The sealed chunk from whichever pieces come first; nil when too few are to be had.
    func joined(_ search: inout PieceSearch, _ effort: Effort) async throws -> [UInt8]? {
        switch effort {
        case .known: try await gather(search.sources.filter { !$0.nodes.isEmpty }, effort, &search)
        case .anywhere: try await gather(search.sources, effort, &search, spare: search.sources.count)
        }
        return search.isDone ? search.cutter.join(search.found) : nil
    }

    private enum Event: Sendable {
        case came(Int, [UInt8])
        case failed(Int, ChunkUnavailable)
        case late
    }

    /// As many as are needed, and `spare` more, are asked for at once, and another one for each that fails or comes late. Who is left behind is asked last from
    /// then on.
    private func gather(
        _ sources: [PieceSource], _ effort: Effort, _ search: inout PieceSearch,
        spare: Int = 0
    ) async throws {
        let time = context.time
        var waiting = sources.filter { search.found[$0.number] == nil }[...]
        var open: [Int: (source: PieceSource, since: Duration)] = [:]
        let patience = waiting.prefix(search.needed).map(lateness).max() ?? .zero
        try await withThrowingTaskGroup(of: Event.self) { group in
            func watch() {
                group.addTask {
                    try await time.sleep(for: patience)
                    return .late
                }
            }
            watch()
            var spare = spare
            while !search.isDone {
                while search.found.count + open.count < search.needed + spare, let next = waiting.popFirst() {
                    open[next.number] = (next, time.uptime)
                    group.addTask { try await fetch(next, effort) }
                }
                guard !open.isEmpty, let event = try await group.next() else { break }
                switch event {
                case .came(let number, let bytes):
                    open[number] = nil
                    search.found[number] = bytes
                case .failed(let number, let error):
                    open[number] = nil
                    search.failures.append(error)
                case .late:
                    spare += 1
                    watch()
                }
            }
            group.cancelAll()
        }
        for (source, since) in open.values where time.uptime - since >= patience {
            context.destinations.apply(.download(.timedOut(after: time.uptime - since)), to: source.nodes)
        }
    }

    private func fetch(_ source: PieceSource, _ effort: Effort) async throws -> Event {
        do {
            // A later search reads the catalog again, since the first may have changed it.
            let replicas = effort == .known ? source.replicas : nil
            return .came(source.number, try await piece(source.piece, effort, replicas: replicas))
        } catch let error as ChunkUnavailable {
            return .failed(source.number, error)
        }
    }

    /// What a piece may take before another one is asked for, too.
    private func lateness(of source: PieceSource) -> Duration {
        let paces = source.nodes.map { context.destinations[$0].paces.download }
        return .seconds(2) + (paces.map { $0.allowance(for: source.piece.sealedSize) }.min() ?? .zero)
    }
}

/// Where a piece may come from.
private struct PieceSource: Sendable {
    let piece: CatalogChunk
    let replicas: [Replica]
    let nodes: [NodeID]
    /// As `DestinationPaces.downloadRank`; the highest for the silent.
    let rank: Int
    var number: Int { piece.piece?.number ?? 0 }
}

extension [PieceSource] {
    /// The fastest; of equals the first pieces, which need no working out.
    fileprivate var bestFirst: [PieceSource] {
        sorted { ($0.rank, $0.number) < ($1.rank, $1.number) }
    }
}

/// The pieces of one chunk that have come so far.
struct PieceSearch {
    fileprivate let chunk: ChunkID
    fileprivate let cutter: PieceCutter
    /// Best first.
    fileprivate let sources: [PieceSource]
    fileprivate var found: [Int: [UInt8]] = [:]
    fileprivate var failures: [ChunkUnavailable] = []

    fileprivate var needed: Int { cutter.counts.needed }
    fileprivate var isDone: Bool { found.count >= needed }

    /// Why the chunk could not be put together.
    var shortfall: ChunkUnavailable {
        let count = "found \(found.count) of the \(Wording.count(needed, "piece")) needed"
        return ChunkUnavailable(
            chunk: chunk, attempts: [count] + Set(failures.flatMap(\.attempts)).sorted(),
            metDamage: failures.contains(where: \.metDamage),
            isLost: sources.count - Set(failures.filter(\.isLost).map(\.chunk)).count < needed)
    }
}
