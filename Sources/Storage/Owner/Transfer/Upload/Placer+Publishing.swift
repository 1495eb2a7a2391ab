import QuloudCore
import QuloudCrypto

/// What goes to the broker: the bytes of chunks, and the tickets that ask holders to take them.
extension Placer {
    /// What a holder is asked to take at once: less on a slow line, so that receipts keep coming.
    var instalmentBytes: Int {
        // A short run would otherwise end with a long wait for its last instalment.
        let most = min(target.settings.placement.instalmentBytes, max(2 << 20, packedBytes / 4))
        let range = min(512 << 10, most)...most
        return lastAsked.map { uploadPace(of: $0).width(within: range) }.min() ?? LinkPace().width(within: range)
    }

    /// Closes the instalment if it is full, or if its time is up.
    func closeInstalmentIfDue() {
        let hasWaited = packer.hasWaited(target.settings.placement.instalmentWait, now: context.time.uptime)
        if hasWaited || packer.isFull(at: instalmentBytes) { closeInstalment() }
    }

    func closeInstalment() {
        guard let orders = packer.close() else { return }
        packedBytes += orders.reduce(0) { $0 + $1.sealed.count }
        journal.put(orders)
    }

    func publishAll() async throws {
        while let instalment = await publishing.take().first {
            var orders: [Order] = []
            for order in instalment {
                let isWanted = flights[order.chunk.id]?.placement.isComplete == false
                if isWanted, await !isHopeless(order) { orders.append(order) } else { await settle([order.chunk.id]) }
            }
            try await begin(orders)
        }
    }

    /// Asks for the chunks of an instalment.
    private func begin(_ orders: [Order]) async throws {
        let candidates = await search.found
        guard !isOutOfSpace else { return await settle(orders.map(\.chunk.id)) }
        var steps: [(ChunkID, ChunkPlacement.Step)] = []
        var isAtStart = true
        for order in orders {
            guard let flight = flights[order.chunk.id] else { continue }
            // Only before an instalment's first chunk, and never between the pieces of one.
            if isAtStart, order.chunk.piece?.number ?? 0 == 0 {
                isAtStart = false
                if route.isFull(target.settings.placement) { route = route.next(outstanding: outstanding()) }
            }
            route.add(order.chunk)
            let holders = usable(candidates, for: order, outstanding: route.outstanding)
            steps.append((order.chunk.id, flight.placement.begin(candidates: holders, now: context.time.uptime)))
        }
        let begun = orders.compactMap { flights[$0.chunk.id] }
        lastAsked = begun.reduce(into: []) { $0.formUnion($1.placement.asked) }
        try await perform(steps)
        isLinked = lastAsked.allSatisfy { target.links?.isLinked($0) == true }
        for flight in begun {
            flight.placement.ticketsSent(now: context.time.uptime)
            flight.isPublished = true
        }
    }

    /// Holders that may take the order, best first.
    func usable(_ candidates: [Candidates.Holder], for order: Order, outstanding: [NodeID: Int]) -> [NodeID] {
        let taken = order.chunk.piece.flatMap { families[$0.chunk]?.taken(by: flights) } ?? []
        let open = candidates.filter { !order.excluded.contains($0.node) && !taken.contains($0.node) }
        let draws = open.map { route.draw(for: $0.node, fresh: context.entropy.unit) }
        return CandidateOrder.order(
            open, outstanding: outstanding, count: order.wanted, draws: draws,
            site: target.settings.site, strangers: Set(open.map(\.node).filter { !context.kind(of: $0).isTrusted }))
    }

    /// How many tickets each node has yet to answer.
    func outstanding() -> [NodeID: Int] {
        var counts: [NodeID: Int] = [:]
        for flight in flights.values {
            for node in flight.placement.asked { counts[node, default: 0] += 1 }
        }
        return counts
    }

    /// Carries out the steps of several chunks, with one ticket for each holder where that can be done.
    func perform(_ steps: [(ChunkID, ChunkPlacement.Step)]) async throws {
        var calls: [TicketWriter.Call] = []
        var given: [ChunkID] = []
        for (id, step) in steps {
            guard let flight = flights[id] else { continue }
            switch step {
            case .wait: continue
            case .giveUp: given.append(id)
            case .openCall(let slots): calls += slots.map { flight.call(to: .lane($0), slot: $0) }
            case .direct(let nodes):
                for node in nodes { beginPassage(of: flight, to: node) }
                calls += nodes.enumerated().map { flight.call(to: .node($1), slot: $0 % Limits.lanes) }
            }
        }
        await settle(given)
        guard !calls.isEmpty else { return }
        let offers = try await TicketWriter(context: context, target: target, mailbox: mailbox.id).offers(for: calls)
        for lost in try await session.offer(offers) { forgetPassages(of: lost) }
    }
}

extension Placer.Flight {
    fileprivate func call(to address: TicketAddress, slot: Int) -> TicketWriter.Call {
        TicketWriter.Call(
            order: order, claim: claim, retrievalKey: retrievalKey, address: address, slot: slot,
            mayShare: placement.round <= 2, isDoubtful: placement.holders.isEmpty && placement.round > 2)
    }
}
