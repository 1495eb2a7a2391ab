import QuloudCore

/// Chunks that lie in pieces.
extension ChunkFetcher {
    /// The sealed chunk from whichever pieces come first; `nil` when it does not lie in pieces.
    /// - Throws: `ChunkUnavailable` when too few are to be had.
    func joined(_ chunk: ChunkID, _ ref: ChunkRef?) async throws -> [UInt8]? {
        var pieces = try await context.catalog.pieces(of: [chunk])[chunk, default: []]
        var whole = pieces.isEmpty ? nil : try await context.catalog.chunks([chunk])[chunk]
        if pieces.isEmpty, let ref, let told = context.told.list(of: chunk) {
            let learnt = LearntChunk(ref, .data, told).prepared(context.settings, at: context.time.now)
            (whole, pieces) = (learnt.chunk, learnt.pieces)
        }
        guard let cutter = whole.flatMap({ PieceCutter($0) }) else { return nil }
        let replicas = try await context.catalog.replicas(of: pieces.map(\.id))
        let sources = pieces.map { piece in
            let nodes = replicas[piece.id, default: []].filter(\.state.counts).map(\.node)
            let ranks = nodes.filter { !context.silence.isSilent($0) }.map(context.paces.giving.rank)
            return PieceSource(piece: piece, nodes: nodes, rank: ranks.min() ?? .max)
        }
        var search = PieceSearch(needed: cutter.counts.needed)
        // At first those that are known to be somewhere; then whatever anybody has.
        try await gather(sources.filter { !$0.nodes.isEmpty }.bestFirst, .known, &search)
        if !search.isDone { try await gather(sources.bestFirst, .anywhere, &search, spare: sources.count) }
        guard search.isDone, let sealed = cutter.join(search.found) else {
            let found = "found \(search.found.count) of the \(Wording.count(search.needed, "piece")) needed"
            let attempts = Set(search.failures.flatMap(\.attempts)).sorted()
            let metDamage = search.failures.contains { $0.metDamage }
            throw ChunkUnavailable(chunk: chunk, attempts: [found] + attempts, metDamage: metDamage)
        }
        return sealed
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
            for node in source.nodes { context.silence.note(silent: node, after: time.uptime - since) }
        }
    }

    private func fetch(_ source: PieceSource, _ effort: Effort) async throws -> Event {
        do {
            return .came(source.number, try await piece(source.piece, effort))
        } catch let error as ChunkUnavailable {
            return .failed(source.number, error)
        }
    }

    /// What a piece may take before another one is asked for, too.
    private func lateness(of source: PieceSource) -> Duration {
        .seconds(2)
            + (source.nodes.map { context.paces.giving.allowance(for: source.piece.sealedSize, at: $0) }.min() ?? .zero)
    }
}

/// Where a piece may come from.
private struct PieceSource: Sendable {
    let piece: CatalogChunk
    let nodes: [NodeID]
    /// As `NodePaces.rank`; the highest for the silent.
    let rank: Int
    var number: Int { piece.piece?.number ?? 0 }
}

extension [PieceSource] {
    /// The fastest; of equals the first pieces, which need no working out.
    fileprivate var bestFirst: [PieceSource] {
        sorted { ($0.rank, $0.number) < ($1.rank, $1.number) }
    }
}

private struct PieceSearch {
    let needed: Int
    var found: [Int: [UInt8]] = [:]
    var failures: [ChunkUnavailable] = []
    var isDone: Bool { found.count >= needed }
}
