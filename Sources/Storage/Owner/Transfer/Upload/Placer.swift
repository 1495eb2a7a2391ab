import QuloudCore
import QuloudCrypto

/// Places sealed chunks on distinct holders: journals them, publishes bytes and tickets, and counts valid receipts until
/// each has its quorum. `ChunkPlacement` decides; this carries out. The broker may forget anything at any time.
actor Placer {
    struct Order: Sendable {
        let sealed: [UInt8]
        let chunk: CatalogChunk
        /// Journalled before the chunk is published; `nil` when it is in the catalog already.
        let news: PreparedChunk?
        /// Replicas to add.
        let wanted: Int
        let excluded: Set<NodeID>
        /// As in `StoreRequest`.
        var group = StoreRequest.noGroup
        /// As in `Offer.Chunk`.
        var isHashed = false
    }

    /// A class: all flights are looked at for each new one, and to copy them would cost more than a small chunk does.
    final class Flight {
        let order: Order
        let claim: ClaimKeys
        let retrievalKey: Point
        let rule: ReceiptRule
        var placement: ChunkPlacement
        /// Through the whole target.
        let passage: LinkPace.Passage
        var isPublished = false
        /// To the nodes that were asked.
        var passages: [NodeID: LinkPace.Passage] = [:]

        init(
            order: Order, claim: ClaimKeys, retrievalKey: Point, rule: ReceiptRule, placement: ChunkPlacement,
            passage: LinkPace.Passage
        ) {
            (self.order, self.claim, self.retrievalKey) = (order, claim, retrievalKey)
            (self.rule, self.placement, self.passage) = (rule, placement, passage)
        }
    }

    /// From so many chunks under way on, what is to be recorded gathers.
    private static let many = 16
    /// Orders or deliveries taken at once.
    static let batch = 64

    let context: OwnerContext
    nonisolated let target: UploadTarget
    let mailbox: OwnerMailbox
    let session: UploadSession
    let confirmed: @Sendable (_ replicas: Int) -> Void
    let concluded: @Sendable (ChunkID, _ isThere: Bool) -> Void
    let gate: ByteGate
    let memoryMax: Int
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
    /// All of them fetch their chunks over links.
    var isLinked = false
    var flights: [ChunkID: Flight] = [:]
    /// Chunks whose pieces are being placed, or were left with too few of them.
    var families: [ChunkID: PieceFamily] = [:]
    var queued = 0
    var closed = false
    /// The run goes on elsewhere, and must not wait for this one.
    private(set) var hasFailed = false
    var quiet = QuietTime()
    var lastTick: Duration = .zero
    /// `UploadSession.disruptions`, as far as it was seen to.
    var disruptions = 0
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
    /// The uptime at which the run began.
    private let start: Duration
    /// Holders that have had no space for a chunk since then.
    var refusing: Set<NodeID> {
        context.destinations.nodes { $0.refusedAt.map { $0 >= start } == true }.filter(target.admits)
    }
    let needsAll: Bool
    var isOutOfSpace: Bool { needsAll && summary.failed > 0 && !refusing.isEmpty }
    /// What the target has carried in this run.
    var pace = LinkPace()
    /// The bytes that may be under way, once the pace is known.
    nonisolated let window: Latest<Int>
    /// For how long the target has had work, and has made no progress.
    var idle = Duration.zero
    private var hasRested = false

    /// - Parameters:
    ///   - confirmed: told of each batch of replicas whose receipts are on record.
    ///   - concluded: told of each chunk once it is on as many nodes as are wanted, or as can be had.
    init(
        _ context: OwnerContext, to target: UploadTarget, for purpose: UploadPurpose, mailbox: OwnerMailbox,
        memoryMax: Int, confirmed: @escaping @Sendable (_ replicas: Int) -> Void = { _ in },
        concluded: @escaping @Sendable (ChunkID, _ isThere: Bool) -> Void = { _, _ in }
    ) {
        self.context = context
        self.target = target
        self.mailbox = mailbox
        session = context.client.upload(mailbox.id, over: target.local, limits: target.limits)
        self.confirmed = confirmed
        self.concluded = concluded
        self.memoryMax = memoryMax
        start = context.time.uptime
        needsAll = purpose != .repair
        search = CandidateSearch(context, in: target, for: purpose)
        window = Latest(memoryMax)
        gate = ByteGate(capacity: LinkPace().uploadWindow(within: memoryMax))
        packer = Packer(memoryMax: LinkPace().uploadWindow(within: memoryMax) / LinkPace.instalmentsUnderWay)
        reception = Reception(context)
    }

    /// Takes orders when there is room for their bytes. What became of them is in the catalog, and summed up at the end.
    /// - Parameter missing: the chunk that they are pieces of. They come to different nodes.
    func place(_ orders: [Order], of missing: MissingPieces?) async throws {
        if let missing, !hasFailed { families[missing.whole.id] = PieceFamily(of: missing, orders) }
        for order in orders {
            try await gate.enter(charge(order))
            guard !hasFailed else { return }
            queued += 1
            arrivals.put(order)
        }
    }

    /// Small chunks pay for more than their bytes: each flight has a key, a place in the quorum's count and tickets under way.
    func charge(_ order: Order) -> Int { max(order.sealed.count, memoryMax / 4096) }

    /// Returns once every order so far is settled. None may be placed meanwhile.
    func flush() async throws {
        while queued > 0, !hasFailed {
            closeInstalment()
            try await context.time.sleep(for: .milliseconds(20))
        }
        guard !hasFailed else { return }
        try await stopIfOutOfSpace()
        await dropSurplus()
        // They would grow for as long as a holder is away.
        incomplete = [:]
        families = [:]
        surplus = [:]
    }

    /// Goes on after `flush`, with the holders that are there by now.
    func resume() { hasRested = true }

    /// After `run` has thrown: drops all further orders.
    func drop() {
        hasFailed = true
        flights = [:]
        window.set(memoryMax)
        gate.resize(to: .max / 2)
    }

    /// No more orders: `run` returns when the last is settled.
    func close() {
        closed = true
        arrivals.close()
    }

    /// Works until closed and done. Throws when the catalog or the broker fails for good, or nobody takes chunks.
    func run() async throws {
        do {
            try await placeAll()
        } catch {
            await abandon()
            throw error
        }
    }

    /// Clears the broker of a run that failed or was cancelled, so that holders do not take what nobody waits for. A broker
    /// that does not answer must not hold up the end.
    private func abandon() async {
        for id in flights.keys { forgetPassages(of: id) }
        let (session, time) = (session, context.time)
        await Task {
            _ = try? await time.limit(.seconds(3)) {
                try await withoutAwaitingCancellation { await session.close() }
            }
        }.value
    }

    private func placeAll() async throws {
        disruptions = session.disruptions
        try await session.open()
        try await running(beside: [search.run, pack, keepJournal, publishAll, publishAll], collect)
        await dropSurplus()
        await session.close()
    }

    private func pack() async throws {
        try await search.waitForQuorum()
        quiet.end(now: context.time.uptime)
        while true {
            let orders = await arrivals.take(Self.batch)
            guard !orders.isEmpty else { break }
            if hasRested {
                hasRested = false
                try await search.refresh()
                quiet.end(now: context.time.uptime)
            }
            // Whoever answered first may be just those that are not to take it, or too few for the snapshot list.
            let needsMore = orders.contains { !$0.excluded.isEmpty || $0.wanted > target.settings.places }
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
        try await context.time.sleep(for: target.settings.placement.gather)
    }

    private func takeOff(_ order: Order, _ candidates: [Candidates.Holder]) async throws {
        let vault = try await context.vaults.keys(of: order.chunk.epoch)
        // Each of the pieces before this one takes a node of its own.
        let ahead = order.chunk.piece.flatMap { families[$0.chunk]?.next() } ?? 0
        let available = max(0, candidates.count { !order.excluded.contains($0.node) } - ahead)
        let placement = ChunkPlacement(
            target: min(order.wanted, available), most: order.wanted, excluded: order.excluded,
            policy: target.settings.placement, now: context.time.uptime)
        let claim = try await context.vaults.ownership(of: order.chunk.epoch).keys(of: order.chunk.id)
        let retrievalKey = try vault.retrievalKeys(of: order.chunk.id).publicPoint
        let rule = ReceiptRule(
            addressee: Addressee(
                retrievalKey: retrievalKey, ownershipKey: claim.publicPoint, mailbox: mailbox.id),
            size: order.sealed.count)
        flights[order.chunk.id] = Flight(
            order: order, claim: claim, retrievalKey: retrievalKey, rule: rule, placement: placement,
            passage: pace.begin(charge(order), now: context.time.uptime))
    }
}

extension Placer.Order {
    /// For whole copies of a chunk, however it lies otherwise.
    init(whole chunk: CatalogChunk, _ sealed: [UInt8], news: PreparedChunk? = nil, copies: Int = 1) {
        var whole = chunk
        (whole.quorum, whole.pieces) = (copies, nil)
        self.init(sealed: sealed, chunk: whole, news: news, wanted: copies, excluded: [])
    }

    /// The same for a chunk that was sealed a moment ago.
    init(whole chunk: CatalogChunk, fresh sealed: SealedChunk, news: PreparedChunk, copies: Int = 1) {
        self.init(whole: chunk, sealed.bytes, news: news, copies: copies)
        isHashed = sealed.id == chunk.id
    }
}
