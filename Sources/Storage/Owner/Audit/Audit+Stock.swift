import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// Nodes that keep much are not asked for one list of chunks after another: they go through all they have at their own pace, and prove it by
/// sums that grow from window to window (`TakeStock`). What does not agree with the owner's books is challenged chunk by chunk.
extension Audit {
    enum StockAnswer: Sendable {
        case content(StockResponse.Content)
        /// It does not answer, or does not know of this.
        case nothing
        case outOfReach
    }

    /// Tells whoever watches how much there is to do, and what was done of it in an earlier run.
    func foresee(on one: NodeID?) async throws(CatalogError) {
        let runs = try await Self.runs(in: context.catalog)
        var (total, done) = (0, 0)
        for node in try await context.catalog.summary().byNode
        where !silent.contains(node.node.id) && (one == nil || one == node.node.id) {
            total += node.replicas.counting
            guard rule.allowsFullAudit, let run = runs[node.node.id], !run.hasEnded else { continue }
            done += Int(run.share * Double(node.replicas.counting))
        }
        progress.update { [total, done] in
            $0.total = total
            $0.challenged += done
            $0.answered += done
        }
    }

    /// Nodes that keep so much that they prove it in windows.
    func largeNodes(_ one: NodeID?) async throws -> [KnownNode] {
        let summary = try await context.catalog.summary().byNode
        return summary.filter { node in
            node.replicas.counting >= context.settings.stockFrom && !silent.contains(node.node.id)
                && (one == nil || one == node.node.id)
        }.map(\.node)
    }

    private var stockSchedule: StockSchedule { StockSchedule(cover: context.settings.coverWithin) }

    /// A window of each node that is gone through, or whose time has come.
    func takeStockThatIsDue() async throws {
        let runs = try await Self.runs(in: context.catalog)
        var wanted: [KnownNode] = []
        for one in try await context.catalog.summary().byNode where !silent.contains(one.node.id) {
            if try await isItsTurn(one, runs[one.node.id]) { wanted.append(one.node) }
        }
        _ = try await takeStock(at: wanted)
    }

    /// Breaks off a run that has had its time. Within the loop above, this crashes the optimizer of Swift 6.3.1.
    @inline(never)
    private func isItsTurn(_ one: NodeSummary, _ run: StockRun?) async throws -> Bool {
        let now = context.clock.now
        if let run, !run.hasEnded {
            if stockSchedule.isInTime(run, now: now) { return true }
            try await breakOff(run, at: one.node)
            return false
        }
        guard one.replicas.counting >= context.settings.stockFrom else { return false }
        let first = try await context.catalog.replicasDue(by: now, on: one.node.id, limit: 1).first
        return stockSchedule.begins(for: first, oldestProof: one.oldestProof, after: run, now: now)
    }

    /// What was read so far counts, if the node shows its sums. The rest is asked for in lists.
    private func breakOff(_ run: StockRun, at node: KnownNode) async throws {
        do {
            _ = try await close(run, at: node)
        } catch is OutOfReach {
            return leaveUnasked(node.id)
        }
        try await context.catalog.keep(stockRun: run.ended(at: context.time.now).encoded, of: node.id)
    }

    /// To the end; by the schedule, one window of each.
    /// - Returns: nodes that need no other challenges now.
    func takeStock(at nodes: [KnownNode]) async throws -> Set<NodeID> {
        var runs: [NodeID: StockRun] = [:]
        let (kept, now) = (try await Self.runs(in: context.catalog), context.time.now)
        for node in nodes where kept[node.id]?.isPaused(at: now) != true {
            runs[node.id] = kept[node.id].flatMap { $0.hasEnded ? nil : $0 } ?? freshRun()
        }
        var (open, done) = (nodes.filter { runs[$0.id] != nil }, Set<NodeID>())
        var first = runs.mapValues(\.share)
        let start = context.time.uptime
        repeat {
            try Task.checkCancellation()
            let now = context.clock.now
            let answers = try await nextWindows(of: open, runs)
            open = []
            for (node, answer, took) in answers {
                guard var run = runs[node.id] else { continue }
                if case .content(let content) = answer, StockPace.isIdle(content, after: took) { run.noteIdle() }
                switch try await step(after: answer, of: node, run, askedAt: now) {
                case .goesOn(let next):
                    runs[node.id] = next
                    first[node.id] = min(first[node.id] ?? 0, next.share)
                    open.append(node)
                case .isDone: done.insert(node.id)
                case .isImpossible: break
                }
            }
            // Nobody waits for days on end: the schedule goes on with these.
            let elapsed = context.time.uptime - start
            for (node, share) in open.map({ ($0.id, runs[$0.id]?.share ?? 0) })
            where StockPace.isHopeless(from: first[node] ?? 0, to: share, in: elapsed, within: stockSchedule.allowance)
            {
                result.slow[node] = share
                done.insert(node)
            }
            open.removeAll { done.contains($0.id) }
        } while !open.isEmpty && !isScheduled
        return done
    }

    /// Asks all at once. With each answer, how long it took.
    private func nextWindows(
        of nodes: [KnownNode], _ runs: [NodeID: StockRun]
    ) async throws -> [(KnownNode, StockAnswer, Duration)] {
        let time = context.time
        let running = nodes.compactMap { node in runs[node.id].map { (node, $0) } }
        return try await running.concurrently { node, run in
            let start = time.uptime
            let answer = try await self.request(node.id, run.isBegun ? .goOn : .begin, run)
            return (node, answer, time.uptime - start)
        }
    }

    static func runs(in catalog: any StockCatalog) async throws(CatalogError) -> [NodeID: StockRun] {
        try await catalog.stockRuns().compactMapValues { try? StockRun(encoded: $0) }
    }

    func freshRun(behind start: ChunkID? = nil, after run: StockRun? = nil) -> StockRun {
        StockRun(seed: context.entropy.bytes32(), began: context.clock.now, behind: start, after: run)
    }

    private enum Step {
        case goesOn(StockRun)
        case isDone
        case isImpossible
    }

    /// A node that is out of reach keeps its run as it was last stored, and goes on from there in a later audit.
    private func step(
        after answer: StockAnswer, of node: KnownNode, _ run: StockRun, askedAt: Timestamp
    ) async throws -> Step {
        do {
            if case .outOfReach = answer { throw OutOfReach() }
            return try await take(answer, of: node, run, askedAt: askedAt)
        } catch is OutOfReach {
            leaveUnasked(node.id)
            return .isImpossible
        }
    }

    private func take(_ answer: StockAnswer, of node: KnownNode, _ run: StockRun, askedAt: Timestamp) async throws
        -> Step
    {
        guard case .content(let content) = answer else { return try await missed(run, at: node) }
        answering.insert(node.id)
        try await rolls.note(answered: [node.id], challenge: true)
        guard run.idle <= StockPace.idleMax else { return try await askForLists(run, at: node) }
        guard case .window(let window) = content else { return try await keep(freshRun(after: run), of: node.id) }
        // One that leads nowhere would go on for ever.
        guard window.isEnd || run.isBefore(window.last) else { return try await askForLists(run, at: node) }
        let part = try await expected(of: node.id, window, run, askedAt: askedAt)
        let end = window.last ?? run.position
        guard let part, window.count > 0 || part.items.isEmpty else {
            // It was placed under other words, or in the name of a machine that is no more.
            return try await askForLists(run, at: node)
        }
        guard part.isThat(of: window) else {
            // What came before is right, as far as it goes; this window is looked at chunk by chunk.
            guard try await close(run, at: node) else { return try await askForLists(run, at: node) }
            try await hasten(at: node.id, behind: run.position, upTo: window.isEnd ? nil : end)
            if !isScheduled { try await audit(windowOf: node.id, behind: run.position, upTo: window.isEnd ? nil : end) }
            try await releaseStrays(at: node.id, behind: run.position, upTo: window.isEnd ? nil : end)
            return try await goOn(from: run, behind: window, at: node.id)
        }
        if !window.troubles.isEmpty { try await audit(window.troubles.map(\.chunk), at: node.id) }
        var next = run
        next.advance(over: part, to: end)
        result.provenBytes += next.bytes - run.bytes
        progress.update {
            $0.challenged += part.items.count
            $0.answered += part.items.count
            $0.total = max($0.total, $0.challenged)
            $0.bytes = result.provenBytes
        }
        guard window.isEnd || next.skipped.count >= StockWindow.troublesMax else {
            return try await keep(next, of: node.id)
        }
        guard try await close(next, at: node) else { return try await askForLists(run, at: node) }
        return try await goOn(from: run, behind: window, at: node.id)
    }

    /// With new sums, or to the end. A run that left something unproved stays on record.
    private func goOn(from run: StockRun, behind window: StockWindow, at node: NodeID) async throws -> Step {
        guard window.isEnd else { return try await keep(freshRun(behind: window.last, after: run), of: node) }
        let oldest = try await context.catalog.summary().byNode.first { $0.node.id == node }?.oldestProof
        let record = run.isSettled(oldestProof: oldest) ? nil : run.ended(at: context.time.now).encoded
        try await context.catalog.keep(stockRun: record, of: node)
        return .isDone
    }

    /// A node that restarts, or is away, goes on later from where it was.
    private func missed(_ run: StockRun, at node: KnownNode) async throws -> Step {
        var run = run
        let roll = try await rolls.run()
        take(roll)
        if roll.present.contains(node.id) { run.noteIdle() } else { silent.insert(node.id) }
        guard run.idle <= StockPace.idleMax else { return try await askForLists(run, at: node) }
        if isScheduled || run.isBegun { _ = try await keep(run, of: node.id) }
        return .isImpossible
    }

    /// What a node cannot or will not prove by sums is challenged chunk by chunk: nothing escapes that way.
    private func askForLists(_ run: StockRun, at node: KnownNode) async throws(CatalogError) -> Step {
        try await hasten(at: node.id, behind: nil, upTo: nil)
        try await context.catalog.keep(stockRun: run.paused(at: context.time.now).encoded, of: node.id)
        return .isImpossible
    }

    private func hasten(at node: NodeID, behind start: ChunkID?, upTo end: ChunkID?) async throws(CatalogError) {
        let now = context.time.now
        try await context.catalog.note(
            stockAt: node, after: start, upTo: end, placedBefore: now, provenAt: nil, next: now)
    }

    private func keep(_ run: StockRun, of node: NodeID) async throws(CatalogError) -> Step {
        try await context.catalog.keep(stockRun: run.encoded, of: node)
        return .goesOn(run)
    }

    /// What the books say of a window; `nil` when its sums cannot be checked.
    private func expected(
        of node: NodeID, _ window: StockWindow, _ run: StockRun, askedAt: Timestamp
    ) async throws -> StockPart? {
        let (end, troubled) = (window.last ?? run.position, Set(window.troubles.map(\.chunk)))
        var (items, position, proofs) = ([StockItem](), run.position, [EpochID: ProofKeys]())
        while true {
            let page = try await context.catalog.stock(
                at: node, after: position, before: askedAt, limit: pageOfStock)
            let within = page.filter { item in window.isEnd || end.map { item.chunk <= $0 } ?? false }
            items += within
            // More than the node tells of are enough to see that they differ.
            guard let last = page.last, within.count == pageOfStock, items.count <= window.count + troubled.count else {
                break
            }
            position = last.chunk
        }
        for epoch in Set(items.map(\.epoch)) {
            let keys = try await context.vaults.ownership(of: epoch).proofs
            // Of what was sealed under other words, the sums are others.
            guard keys.factors.seed.constantTimeEquals(context.keys.factors) else { return nil }
            proofs[epoch] = keys
        }
        return StockPart(items, besides: troubled, plus: run.masks, run: run, node: node, proofs: proofs)
    }
    private var pageOfStock: Int { 4 * context.settings.stockFrom }

    /// Has the node show the sums over all of a run. False when they are wrong, or it cannot.
    private func close(_ run: StockRun, at node: KnownNode) async throws -> Bool {
        guard run.isBegun else { return true }
        let answer = try await ask(node.id, .sums, run)
        guard case .content(.sums(let sums)) = answer,
            context.keys.ownership.proofs.factors.hold(sums, masks: run.masks)
        else { return false }
        let next = stockSchedule.next(after: run.began, draw: context.entropy.unit())
        var count = 0
        for range in run.proved {
            count += try await context.catalog.note(
                stockAt: node.id, after: range.after, upTo: range.upTo, placedBefore: run.began, provenAt: run.began,
                next: next)
        }
        (result.challenged, result.valid, result.bySums) = (
            result.challenged + count, result.valid + count, result.bySums + count
        )
        return true
    }

    private func audit(windowOf node: NodeID, behind start: ChunkID?, upTo end: ChunkID?) async throws {
        var position = start
        while true {
            let page = try await context.catalog.replicas(
                after: position.map { ($0, node) }, on: node, limit: Limits.batchMax)
            let wanted = page.filter { replica in end.map { replica.chunk <= $0 } ?? true }
            try await audit(wanted)
            guard let last = page.last, wanted.count == page.count, page.count == Limits.batchMax else { return }
            position = last.chunk
        }
    }

    private func audit(_ chunks: [ChunkID], at node: NodeID) async throws {
        let replicas = try await context.catalog.replicas(of: chunks).values.joined()
        try await audit(replicas.filter { $0.node == node && $0.state.counts })
    }

    /// - Throws: `OutOfReach`, which must not be taken for a missing answer.
    func ask(_ node: NodeID, _ wish: StockRequest.Wish, _ run: StockRun) async throws -> StockAnswer {
        let answer = try await request(node, wish, run)
        if case .outOfReach = answer { throw OutOfReach() }
        return answer
    }

    private func request(_ node: NodeID, _ wish: StockRequest.Wish, _ run: StockRun) async throws -> StockAnswer {
        let start = context.time.uptime
        do {
            let response = try await context.peers.answer(from: node, .prove, timeout: Self.stockPatience) {
                StockRequest(wish, context: $0, seed: run.seed, after: run.position).encoded
            } accept: {
                try? StockResponse.verified(Array($0), from: node, request: $1)
            }
            return response.map { .content($0.content) } ?? .nothing
        } catch  where context.isOutOfReach(error, askedAt: start) {
            return .outOfReach
        }
    }

    /// A window, and the last chunk of it.
    private static let stockPatience: Duration = .seconds(220)
}
