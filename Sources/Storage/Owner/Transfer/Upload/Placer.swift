import QuloudCore
import QuloudCrypto

/// Places sealed chunks on distinct holders: journals them, publishes bytes and tickets, and counts valid receipts until
/// each has its quorum. `ChunkPlacement` decides; this carries out. The broker may forget anything at any time.
package actor Placer {
    package struct Order: Sendable {
        package let sealed: [UInt8]
        package let chunk: CatalogChunk
        /// Journalled before the chunk is published; `nil` when it is in the catalog already.
        package let news: PreparedChunk?
        /// Replicas to add.
        package let wanted: Int
        package let excluded: Set<NodeID>
        /// As in `StoreRequest`.
        package var group = StoreRequest.noGroup
    }

    /// A class: all flights are looked at for each new one, and to copy them would cost more than a small chunk does.
    final class Flight {
        let order: Order
        let claim: ClaimKeys
        let retrievalKey: Point
        let rule: ReceiptRule
        var placement: ChunkPlacement
        var isPublished = false
        /// To the nodes that were asked.
        var passages: [NodeID: LinkPace.Passage] = [:]

        init(order: Order, claim: ClaimKeys, retrievalKey: Point, rule: ReceiptRule, placement: ChunkPlacement) {
            (self.order, self.claim, self.retrievalKey) = (order, claim, retrievalKey)
            (self.rule, self.placement) = (rule, placement)
        }
    }

    /// From so many chunks under way on, what is to be recorded gathers.
    private static let many = 16
    /// Orders or deliveries taken at once.
    static let batch = 64

    let context: OwnerContext
    let mailbox: OwnerMailbox
    let confirmed: @Sendable (_ replicas: Int) -> Void
    let concluded: @Sendable (ChunkID, _ isThere: Bool) -> Void
    let gate: ByteGate
    private let memoryMax: Int
    let search: CandidateSearch
    private let arrivals = WorkQueue<Order>()
    var packer: Packer<Order>
    /// Instalments, before and after their chunks are journalled.
    let journal = WorkQueue<[Order]>()
    let publishing = WorkQueue<[Order]>()
    /// Bytes of all closed instalments.
    var packedBytes = 0
    var route = PackRoute()
    var reception: Reception
    /// The holders of the last instalment.
    var lastAsked: Set<NodeID> = []
    /// Chunks from the moment an order was taken until they are settled.
    var placing: Set<ChunkID> = []
    var flights: [ChunkID: Flight] = [:]
    /// Chunks whose pieces are being placed, or were left with too few of them.
    var families: [ChunkID: PieceFamily] = [:]
    var queued = 0
    var closed = false
    /// The run goes on elsewhere, and must not wait for this one.
    private var hasFailed = false
    var quiet = QuietTime()
    var lastTick: Duration = .zero
    /// `OwnerContext.disruptions`, as far as they were seen to.
    var disruptions: Int
    /// Holders that have confirmed a chunk in this run.
    var confirming: Set<NodeID> = []
    struct Incomplete {
        var missing: Int
        let placement: ChunkPlacement
        let rule: ReceiptRule
        /// Nodes that do not count: excluded, or counted already.
        var closedTo: Set<NodeID>
        /// Of which chunk it is a piece.
        let family: ChunkID?
    }
    var incomplete: [ChunkID: Incomplete] = [:]
    var surplus: [NodeID: [ChunkID]] = [:]
    var summary = PlacementSummary()
    /// Holders that had no space for a chunk of this run.
    var refusing: Set<NodeID> = []
    /// The run is worth nothing unless every chunk is stored somewhere, as a backup is and a repair is not.
    let needsAll: Bool
    var isOutOfSpace: Bool { needsAll && summary.failed > 0 && !refusing.isEmpty }

    /// - Parameters:
    ///   - needsLittle: only small chunks come, for which there is always some room.
    ///   - least: how many holders there have to be for it to be worth anything.
    ///   - confirmed: told of each batch of replicas whose receipts are on record.
    ///   - concluded: told of each chunk once it is on as many nodes as are wanted, or as can be had.
    package init(
        _ context: OwnerContext, mailbox: OwnerMailbox, memoryMax: Int, needsLittle: Bool = false, least: Int = 1,
        needsAll: Bool = false,
        confirmed: @escaping @Sendable (_ replicas: Int) -> Void = { _ in },
        concluded: @escaping @Sendable (ChunkID, _ isThere: Bool) -> Void = { _, _ in }
    ) {
        self.context = context
        self.mailbox = mailbox
        self.confirmed = confirmed
        self.concluded = concluded
        self.memoryMax = memoryMax
        self.needsAll = needsAll
        search = CandidateSearch(context, needsLittle: needsLittle, least: least, triesFull: needsAll)
        gate = ByteGate(capacity: memoryMax)
        reception = Reception(context)
        packer = Packer(memoryMax: memoryMax / 3)
        disruptions = context.disruptions
    }

    /// Takes an order when there is room for its bytes. What became of it is in the catalog, and summed up at the end.
    /// False: the chunk is being placed already, and is not placed twice.
    @discardableResult
    package func place(_ order: Order) async throws -> Bool {
        guard placing.insert(order.chunk.id).inserted else { return false }
        try await take(order)
        return true
    }

    /// The same for the pieces of a chunk, which come to different nodes.
    func place(_ orders: [Order], of missing: MissingPieces) async throws -> Bool {
        let whole = missing.whole
        guard !orders.isEmpty, placing.insert(whole.id).inserted else { return false }
        families[whole.id] = PieceFamily(of: missing, orders)
        for order in orders { try await take(order) }
        return true
    }

    private func take(_ order: Order) async throws {
        try await gate.enter(charge(order))
        guard !hasFailed else { return }
        queued += 1
        arrivals.put(order)
    }

    /// Small chunks pay for more than their bytes: each flight has a key, a place in the quorum's count and tickets under way.
    func charge(_ order: Order) -> Int { max(order.sealed.count, memoryMax / 4096) }

    /// Holders that announced themselves, whether they have room or not.
    package var holders: Int { get async { await search.holders } }

    /// Returns once every order so far is settled, with what has come of them. None may be placed meanwhile.
    func flush() async throws -> PlacementSummary {
        while queued > 0, !hasFailed {
            closeInstalment()
            try await context.time.sleep(for: .milliseconds(20))
        }
        try await stopIfOutOfSpace()
        await dropSurplus()
        // They would grow for as long as a holder is away.
        incomplete = [:]
        families = [:]
        surplus = [:]
        return summary
    }

    /// Goes on after `flush`, with the holders that are there by now.
    func resume() async throws {
        try await search.refresh()
        quiet.end(now: context.time.uptime)
    }

    /// After `run` has thrown: drops all further orders.
    func drop() {
        hasFailed = true
        gate.resize(to: .max / 2)
    }

    /// No more orders: `run` returns when the last is settled.
    package func close() {
        closed = true
        arrivals.close()
    }

    /// Works until closed and done. Throws when the catalog or the broker fails for good, or nobody takes chunks.
    package func run() async throws -> PlacementSummary {
        do {
            return try await placeAll()
        } catch {
            await abandon()
            throw error
        }
    }

    /// Clears the broker of a run that failed or was cancelled, so that holders do not take what nobody waits for. A broker
    /// that does not answer must not hold up the end.
    private func abandon() async {
        let (fabric, time, box) = (context.fabric, context.time, mailbox.id)
        await Task {
            _ = try? await time.limit(.seconds(3)) {
                try await withoutAwaitingCancellation { await fabric.close(box) }
            }
        }.value
    }

    private func placeAll() async throws -> PlacementSummary {
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await self.search.run() }
            group.addTask { try await self.pack() }
            group.addTask { try await self.keepJournal() }
            for _ in 0..<2 { group.addTask { try await self.publishAll() } }
            group.addTask { try await self.collect() }
            // Not `waitForAll`: that waits for the others, too, when one has failed and nobody stops them.
            for try await _ in group {}
        }
        await dropSurplus()
        await context.fabric.close(mailbox.id)
        return summary
    }

    private func pack() async throws {
        try await search.waitForQuorum()
        quiet.end(now: context.time.uptime)
        while true {
            let orders = await arrivals.take(Self.batch)
            guard !orders.isEmpty else { break }
            // Whoever answered first may be just those that are not to take it, or too few for the snapshot list.
            let needsMore = orders.contains { !$0.excluded.isEmpty || $0.wanted > context.settings.places }
            let candidates =
                needsMore ? try await search.all(for: orders.map { ($0.wanted, $0.excluded) }) : await search.found

            for order in orders {
                try await takeOff(order, candidates)
                let spread = order.chunk.piece.flatMap { families[$0.chunk]?.pieces.count } ?? 1
                packer.add(
                    order, bytes: order.sealed.count, memory: charge(order), spread: spread, now: context.time.uptime)
                closeInstalmentIfDue()
            }
        }
        try Task.checkCancellation()
        closeInstalment()
        journal.close()
    }

    /// One transaction for each instalment. It numbers the chunks in order of id, which is how holders write them.
    private func keepJournal() async throws {
        while let orders = await journal.take().first {
            let fresh = orders.compactMap(\.news).sorted { $0.chunk.id < $1.chunk.id }
            if !fresh.isEmpty { try await context.catalog.prepare(fresh) }
            publishing.put(orders)
        }
        try Task.checkCancellation()
        publishing.close()
    }

    /// While there is enough to do, a transaction for each chunk would cost more than the wait.
    func gather(after count: Int) async throws {
        guard flights.count >= Self.many, count < Self.batch else { return }
        try await context.time.sleep(for: context.settings.placement.gather)
    }

    private func takeOff(_ order: Order, _ candidates: [Candidates.Holder]) async throws {
        let vault = try await context.vaults.keys(of: order.chunk.epoch)
        // Each of the pieces before this one takes a node of its own.
        let ahead = order.chunk.piece.flatMap { families[$0.chunk]?.next() } ?? 0
        let available = max(0, candidates.count { !order.excluded.contains($0.node) } - ahead)
        let placement = ChunkPlacement(
            target: min(order.wanted, available), most: order.wanted, excluded: order.excluded,
            policy: context.settings.placement, now: context.time.uptime)
        let claim = try await context.vaults.ownership(of: order.chunk.epoch).keys(of: order.chunk.id)
        let retrievalKey = try vault.retrievalKeys(of: order.chunk.id).publicPoint
        let rule = ReceiptRule(
            addressee: Addressee(
                retrievalKey: retrievalKey, ownershipKey: claim.publicPoint, mailbox: mailbox.id),
            size: order.sealed.count)
        flights[order.chunk.id] = Flight(
            order: order, claim: claim, retrievalKey: retrievalKey, rule: rule, placement: placement)
    }
}
