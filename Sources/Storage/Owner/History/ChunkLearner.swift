import QuloudCore
import QuloudCrypto

/// Brings chunks into the catalog that are known from manifests only, with the holders that say they have them.
actor ChunkLearner {
    private let context: OwnerContext
    /// By number, since there may be millions.
    private var known = ChunkSet()
    /// The manifest parts whose chunks this run has recorded. That the catalog has a part says nothing of those: an
    /// earlier run may have stopped in between.
    private var recordedParts: [Reach: Set<[ChunkID]>] = [:]
    private var count = 0
    private var missing = 0
    private var replicas = 0
    private(set) var spread = ReplicaSpread()
    private let holders: Set<NodeID>

    private let neighbours: NeighbourSearch
    private static let batch = 4096

    /// Leaves alone what the catalog has.
    private let isForNews: Bool
    /// With `isForNews`: the chunks that it added to the catalog, and found nowhere.
    private(set) var missingNews: [ChunkID] = []

    /// Own stores that did not say which chunks they have. Each is waited for only once.
    private(set) var silentStores: [NodeID: Failure] = [:]

    /// - Parameter holders: those that are known to be there.
    init(_ context: OwnerContext, holders: Set<NodeID>, isForNews: Bool = false) {
        self.context = context
        self.holders = holders
        neighbours = NeighbourSearch(context)
        self.isForNews = isForNews
    }

    var counts: (known: Int, missing: Int, replicas: Int) { (count, missing, replicas) }

    /// - Parameter pieces: of those that lie in pieces.
    func learn(_ refs: [ChunkRef], purpose: ChunkPurpose, pieces: [PieceList] = [], reach: Reach = .everywhere)
        async throws
    {
        let numbers = try await context.catalog.numbers(of: refs.map(\.id))
        // Another snapshot may have brought them in with other destinations.
        if !numbers.isEmpty { try await context.catalog.widenReach(of: numbers.keys.sorted(), to: reach) }
        var seen: Set<ChunkID> = []
        var fresh = refs.filter { numbers[$0.id].map(known.contains) != true && seen.insert($0.id).inserted }
        count += fresh.count
        if isForNews {
            let there = try await context.catalog.chunks(fresh.map(\.id))
            fresh.removeAll { there[$0.id]?.isThere == true }
        }
        let lists = Dictionary(pieces.map { ($0.chunk, $0) }, uniquingKeysWith: { $1 })
        var (batch, held): ([LearntChunk], Int) = ([], 0)
        for chunk in fresh.map({ LearntChunk($0, purpose, lists[$0.id], reach: reach) }) {
            if held + chunk.held.count > Self.batch {
                try await learn(batch)
                (batch, held) = ([], 0)
            }
            batch.append(chunk)
            held += chunk.held.count
        }
        if !batch.isEmpty { try await learn(batch) }
        known.formUnion(ChunkSet(try await context.catalog.numbers(of: Array(seen)).values))
    }

    /// The chunks of a snapshot list, and those of its index.
    nonisolated func learn(listIn content: HeadContent) async throws {
        try await learn(ChunkFetcher(context).listChunks(in: content), purpose: .metadata)
        if content.isIndexed { try await keep(content.list) }
    }

    /// All that a snapshot needs, or a sample of that. A light rehearsal learns nothing but samples.
    /// - Throws: `ChunkUnavailable` when its manifest cannot be read: then some of its chunks are known to nobody.
    nonisolated func learn(_ snapshot: Snapshot, sample: ManifestSample? = nil) async throws {
        guard sample != nil || context.settings.rehearsal != .light else { return }
        let reader = ManifestReader(context)
        try await learn([snapshot.manifest], purpose: .metadata)
        try await keep([snapshot.manifest])
        let root = try await reader.root(of: snapshot)
        let reach = snapshot.notes.reach
        let chosen = await unrecorded(sample?.choose(among: root.parts) ?? root.parts, with: reach)
        var wanted = sample?.chunksMax ?? .max
        try await learn(root.nodes + chosen.joined(), purpose: .metadata)
        try await keep(root.nodes)
        // Several at a time: each costs a round trip, and so does the search for its chunks.
        for parts in chosen.pages(of: 8) {
            // One that is lost must not hide those before it.
            try? await keep(Array(parts.joined()))
            var (refs, pieces) = ([ChunkRef](), [PieceList]())
            do {
                for part in parts {
                    try await keep(part)
                    let content = try await reader.content(of: part)
                    refs += content.records.flatMap { $0.segments.map(\.chunk) }
                    pieces += content.pieces
                }
            } catch let error as ChunkUnavailable {
                try await learn(refs, purpose: .data, pieces: pieces, reach: reach)
                throw error
            }
            if sample != nil {
                var seen: Set<ChunkID> = []
                refs = Array(refs.filter { seen.insert($0.id).inserted }.prefix(wanted))
                wanted -= refs.count
            }
            try await learn(refs, purpose: .data, pieces: pieces, reach: reach)
            if sample == nil { await noteRecorded(Array(parts), with: reach) }
        }
    }

    private func unrecorded(_ parts: [[ChunkRef]], with reach: Reach) -> [[ChunkRef]] {
        parts.filter { recordedParts[reach]?.contains($0.map(\.id)) != true }
    }

    private func noteRecorded(_ parts: [[ChunkRef]], with reach: Reach) {
        recordedParts[reach, default: []].formUnion(parts.map { $0.map(\.id) })
    }

    /// Status reads manifests without the network, so the catalog keeps them, as it does after a backup.
    private nonisolated func keep(_ manifest: [ChunkRef]) async throws {
        guard !context.isReader else { return }
        for page in manifest.pages(of: 8) {
            _ = try await page.concurrently { [context] ref in
                guard try await context.catalog.sealed(ref.id) == nil else { return }
                try await context.catalog.keepSealed(
                    try await ChunkFetcher(context).sealed(ref.handle).bytes, of: ref.id)
            }
        }
    }

    private func learn(_ batch: [LearntChunk]) async throws {
        let reception = Reception(context)
        let (found, beside) = try await locate(batch, reception)
        let now = context.clock.now
        let before = isForNews ? try await context.catalog.numbers(of: batch.map(\.whole.id)) : nil
        try await context.catalog.prepare(batch.map { $0.prepared(context.settings, at: now) })
        let held = found.sorted { $0.key < $1.key }.flatMap(\.value)
        var accepted = held.filter { !$0.receipt.isOfTrash }.map { AcceptedReplica($0, reception) }
        accepted += batch.flatMap(\.held).flatMap { beside[$0.id, default: []] }
        accepted += try await taken(outOfTrash: held.filter(\.receipt.isOfTrash))
        var copies = Dictionary(grouping: accepted, by: \.replica.chunk)
        accepted = batch.flatMap { chunk in
            var own = chunk.held.flatMap { copies.removeValue(forKey: $0.id) ?? [] }
            if chunk.liesInPieces { chunk.keepOneEach(&own) }
            if chunk.liesInPieces { spread.add(pieces: own.count, of: chunk.held.count) }
            if !chunk.liesInPieces { spread.add(replicas: own.count) }
            return own
        }
        let (own, readable) = try await inStores(batch)
        accepted += own
        if !accepted.isEmpty { try await context.catalog.record(accepted) }
        replicas += accepted.count
        let lost = batch.filter { chunk in
            let held = chunk.held.count { found[$0.id] != nil || beside[$0.id] != nil || readable.contains($0.id) }
            return held < chunk.needed && !readable.contains(chunk.whole.id)
        }
        // No answer is not "no", so only chunks that were found elsewhere can do without that store.
        if !lost.isEmpty, let silent = silentStores.min(by: { $0.key < $1.key }) { throw silent.value }
        missing += lost.count
        if let before { missingNews += lost.map(\.whole.id).filter { before[$0] == nil } }
    }

    /// A store that is only read gives no replicas, and may have pieces.
    private func inStores(_ batch: [LearntChunk]) async throws -> (replicas: [AcceptedReplica], readable: Set<ChunkID>)
    {
        var (replicas, readable) = ([AcceptedReplica](), Set<ChunkID>())
        for store in context.stores.attached where silentStores[store.id] == nil {
            let pieces = store.store.role == nil ? batch.filter(\.liesInPieces).flatMap(\.held) : []
            let copies: [AcceptedReplica]
            do {
                copies = try await StoreCopies(context).find(batch.map(\.whole) + pieces, at: store.id)
            } catch let error as FabricError where error.isSilence {
                silentStores[store.id] = .unanswered(by: store.store, error)
                continue
            }
            readable.formUnion(copies.map(\.replica.chunk))
            if store.store.role != nil { replicas += copies }
        }
        return (replicas, readable)
    }

    /// Each chunk or piece is in one of the two at most.
    private func locate(
        _ batch: [LearntChunk], _ reception: Reception
    ) async throws -> (receipts: [ChunkID: [SignedReceipt]], neighbours: [ChunkID: [AcceptedReplica]]) {
        guard !context.settings.isAlone else { return ([:], [:]) }
        let all = batch.flatMap(\.held)
        guard !context.isReader, all.count >= context.settings.neighboursFrom else { return (try await find(all), [:]) }
        let anchors = Neighbours.anchors(among: batch.count).flatMap { batch[$0].held }
        var receipts = try await find(anchors)
        // Nobody answers for what never went to the members, and each search for it takes all the time there is.
        if receipts.isEmpty, batch.allSatisfy({ !$0.reach.includesMembers }) { return ([:], [:]) }
        var beside = try await neighbours.copies(of: batch, beside: receipts, reception)
        let asked = Set(anchors.map(\.id))
        let rest = try await find(all.filter { beside[$0.id] == nil && !asked.contains($0.id) })
        receipts.merge(rest) { $1 }
        // Neighbours show only some copies. Where those crowd on a node, others may let more pieces count.
        let nodes = receipts.mapValues { $0.map(\.receipt.node) }.merging(beside.mapValues { $0.map(\.replica.node) }) {
            $1
        }
        let crowded = batch.filter(\.liesInPieces).map(\.held).filter { pieces in
            let found = pieces.reduce(into: [ChunkID: [NodeID]]()) { $0[$1.id] = nodes[$1.id] }
            return PieceSpread.choose(found).count < found.count
        }
        for (piece, signed) in try await find(crowded.joined().filter { beside[$0.id] != nil }) {
            receipts[piece] = signed
            beside[piece] = nil
        }
        return (receipts, beside)
    }

    private func find(_ chunks: [ChunkHandle]) async throws -> [ChunkID: [SignedReceipt]] {
        var found: [ChunkID: [SignedReceipt]] = [:]
        for page in chunks.pages(of: Locator.pageSize) { found.merge(try await find(some: page)) { $1 } }
        return found
    }

    /// What lies in the trash counts for nothing. It is wanted, so its nodes are asked to go on keeping it.
    private func taken(outOfTrash receipts: [SignedReceipt]) async throws -> [AcceptedReplica] {
        // A guest may only read.
        guard context.settings.hasBroker else { return [] }
        var taken: [AcceptedReplica] = []
        for (node, mine) in Dictionary(grouping: receipts, by: \.receipt.node).sorted(by: { $0.key < $1.key }) {
            let chunks = try await context.handles(of: mine.map(\.receipt.chunk))
            let answers = try await unlessHolderFails { [context] in
                try await NodeRequests(context).renew(chunks, at: node)
            }
            taken += zip(mine, answers ?? []).compactMap { signed, answer in
                answer.standing.map { AcceptedReplica(signed, lease: $0.endsAt, Reception(context)) }
            }
        }
        return taken
    }

    private func find(some chunks: [ChunkHandle]) async throws -> [ChunkID: [SignedReceipt]] {
        let patience = Locator(context).patience(for: chunks.count)
        var found = try await ask(chunks, answers: max(holders.count, 1), within: patience)
        let heard = Set(found.receipts.values.joined().map(\.receipt.node))
        if found.isCut, !holders.isSubset(of: heard) {
            // Answers bear no name: one node that sends many must not hide what others have. They are about as fast.
            let wanted = min(holders.count, context.settings.quorum)
            let thin = chunks.filter { found.receipts[$0.id, default: []].count { !$0.receipt.isOfTrash } < wanted }
            found.add(try await ask(thin, within: min(patience, max(Self.leastWait, found.slowest * 4))))
        }
        // What nobody told of is worth all the time there is.
        let unknown = chunks.filter { found.receipts[$0.id] == nil }
        found.add(try await ask(unknown, within: patience))
        return found.receipts
    }
    private static let leastWait: Duration = .milliseconds(300)

    private func ask(_ chunks: [ChunkHandle], answers: Int? = nil, within patience: Duration) async throws
        -> Locator.Found
    {
        guard !chunks.isEmpty else { return Locator.Found() }
        return try await Locator(context).find(chunks, answers: answers, within: patience)
    }
}
