import QuloudCore
import QuloudCrypto

/// What goes to the broker: the bytes of chunks, and the tickets that ask holders to take them.
extension Placer {
    func publishAll() async throws {
        while let order = await publishing.take().first {
            let id = order.chunk.id
            guard flights[id]?.placement.isComplete == false, await !isHopeless(order) else {
                await settle([id])
                continue
            }
            try await publishBytes(order)
            let candidates = await search.found
            guard let flight = flights[id], !isOutOfSpace else {
                await settle([id])
                continue
            }
            let step = flight.placement.begin(
                candidates: usable(candidates, for: order, outstanding: outstanding()), now: context.time.uptime)
            try await perform(step, on: id)
            flight.placement.ticketsSent(now: context.time.uptime)
            flight.isPublished = true
        }
    }

    func publishBytes(_ order: Order) async throws {
        let fabric = context.fabric
        let box = mailbox.id
        let limits = [context.settings.up, context.limits.up].compactMap(\.self)
        if let links = context.links {
            links.limitUploads(in: box, to: limits)
        } else {
            for limit in limits { try await limit.pass(order.sealed.count) }
        }
        do throws(FabricError) {
            try await fabric.publish(order.sealed, as: order.chunk.id, in: box)
        } catch {
            // Somebody put other bytes in its place, or the broker is in between: it is tried again when no holder can use what is
            // there, and one chunk must not end the run.
            guard error.kind == .occupied else { throw error }
        }
    }

    /// Holders that may take the order, best first.
    func usable(_ candidates: [Candidates.Holder], for order: Order, outstanding: [NodeID: Int]) -> [NodeID] {
        let taken = order.chunk.piece.flatMap { families[$0.chunk]?.taken(by: flights) } ?? []
        let open = candidates.filter { !order.excluded.contains($0.node) && !taken.contains($0.node) }
        return CandidateOrder.order(
            open, outstanding: outstanding, count: order.wanted, draws: open.map { _ in context.entropy.unit() },
            site: context.settings.site)
    }

    /// How many tickets each node has yet to answer.
    func outstanding() -> [NodeID: Int] {
        var counts: [NodeID: Int] = [:]
        for flight in flights.values {
            for node in flight.placement.asked { counts[node, default: 0] += 1 }
        }
        return counts
    }

    func perform(_ step: ChunkPlacement.Step, on id: ChunkID) async throws {
        guard let flight = flights[id] else { return }
        switch step {
        case .wait: return
        case .giveUp: return await settle([id])
        case .openCall(let slots): try await publishTickets(flight, slots.map { (.lane($0), $0) })
        case .direct(let nodes):
            for node in nodes where flight.passages[node] == nil {
                flight.passages[node] = context.paces.taking.begin(
                    flight.order.sealed.count, at: node, now: context.time.uptime)
            }
            try await publishTickets(flight, nodes.enumerated().map { (.node($1), $0 % Limits.lanes) })
        }
    }

    func publishTickets(_ flight: Flight, _ places: [(TicketAddress, Int)]) async throws {
        let tickets = try places.map { address, slot in
            Ticket(
                address: address, chunk: flight.order.chunk.id,
                request: try request(flight, at: address, slot).signed(with: flight.claim, entropy: context.entropy))
        }
        try await context.fabric.publish(tickets)
    }

    func request(_ flight: Flight, at address: TicketAddress, _ slot: Int) -> StoreRequest {
        let now = context.time.now
        let order = flight.order
        let node: NodeID? = if case .node(let node) = address { node } else { nil }
        return StoreRequest(
            chunk: order.chunk.id, node: node, size: order.sealed.count, slot: slot,
            lease: context.settings.lease,
            guardFor: context.settings.guardFor, retrievalKey: flight.retrievalKey,
            ownershipKey: flight.claim.publicPoint, mailbox: mailbox.id, group: order.group,
            excluded: Array(order.excluded.sorted().prefix(Limits.excludedMax)), issued: now,
            expires: now.advanced(by: .seconds(900)))
    }
}
