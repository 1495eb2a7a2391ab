import QuloudCore

/// What becomes of chunks as time goes on, and in the end.
extension Placer {
    func tick() async throws {
        closeInstalmentIfDue()
        let now = context.time.uptime
        guard now - lastTick >= .milliseconds(500) else { return }
        lastTick = now
        withdrawTickets(from: await search.dropGone())
        if session.disruptions != disruptions { try await repeatCalls(now: now) }
        if session.isUploading { quiet.end(now: now) }
        withdrawTickets(from: try await search.replaceRetired())
        let candidates = await search.found
        var outstanding = outstanding()
        var steps: [(ChunkID, ChunkPlacement.Step)] = []
        for (id, flight) in flights where flight.isPublished {
            guard !flight.placement.isPatient(now: now, quietSince: quiet.since) else { continue }
            let step = flight.placement.tick(
                now: now, candidates: usable(candidates, for: flight.order, outstanding: outstanding),
                quietSince: quiet.since, allowance: allowance(flight))
            if case .direct(let nodes) = step { for node in nodes { outstanding[node, default: 0] += 1 } }
            if step != .wait { steps.append((id, step)) }
        }
        guard !steps.isEmpty else { return }
        // Giving up needs no new candidates, and chunks that were refused must not wait for a search.
        if refusing.isEmpty || steps.contains(where: { $0.1 != .giveUp }) { try await search.renew() }
        try await retry(steps)
    }

    /// A removed or vanished holder will not answer, so its tickets count as refused and other holders are asked at once.
    private func withdrawTickets(from nodes: Set<NodeID>) {
        for node in nodes {
            for flight in flights.values where flight.placement.refuse(node) { forgetPassage(of: flight, to: node) }
        }
    }

    /// The broker was away and may have lost tickets, or a link broke before its holder had fetched the chunks. That it
    /// took long says nothing of the nodes.
    private func repeatCalls(now: Duration) async throws {
        disruptions = session.disruptions
        quiet.brokerReturned(now: now)
        var steps: [(ChunkID, ChunkPlacement.Step)] = []
        for id in flights.filter(\.value.isPublished).keys {
            guard let step = flights[id]?.placement.repeatCalls(now: now), step != .wait else { continue }
            forgetPassages(of: id)
            steps.append((id, step))
        }
        try await retry(steps)
    }

    /// Nodes are known to be slow from what they took before. Those that nothing is known of are given no more time before
    /// others are asked, but enough to take this chunk before it is left.
    func allowance(_ flight: Flight) -> ChunkPlacement.Allowance {
        let size = flight.order.sealed.count
        let paces = flight.placement.asked.map(uploadPace)
        let known = paces.filter { $0.speed != nil }.map { $0.allowance(for: size) }.max() ?? .zero
        let all = paces.map { $0.allowance(for: size) }.max() ?? LinkPace().allowance(for: size)
        return ChunkPlacement.Allowance(asking: known, leaving: awaitsReturn(flight) ? .seconds(86_400) : all)
    }

    /// Counted from the run's last receipt, so that a holder that is gone for good is waited for only once.
    private func awaitsReturn(_ flight: Flight) -> Bool {
        let patience = target.settings.placement.returnPatience
        guard patience > .zero, !confirming.isDisjoint(with: flight.placement.asked) else { return false }
        let isStranded = needsAll && flight.placement.holders.isEmpty && flight.order.chunk.piece == nil
        let longest = min(target.settings.placement.strandedPatience, session.patience)
        return context.time.uptime - quiet.since < (isStranded ? longest : patience)
    }

    /// Some chunks at a time, since the broker may have to get their bytes again first.
    private func retry(_ steps: [(ChunkID, ChunkPlacement.Step)]) async throws {
        var ready: [(ChunkID, ChunkPlacement.Step)] = []
        var bytes = 0
        for (id, step) in steps {
            guard let flight = flights[id] else { continue }
            if step != .giveUp { bytes += flight.order.sealed.count }
            ready.append((id, step))
            guard bytes >= instalmentBytes else { continue }
            try await perform(ready)
            (ready, bytes) = ([], 0)
        }
        try await perform(ready)
    }

    /// Takes chunks out of the air, complete or not.
    func settle(_ ids: [ChunkID]) async {
        var freed: [ChunkID] = []
        for id in ids {
            forgetPassages(of: id)
            guard let flight = flights.removeValue(forKey: id) else { continue }
            measure(flight)
            let placed = flight.placement.holders.count
            if placed < flight.order.wanted, flight.placement.wasAsked {
                incomplete[id] = Incomplete(
                    missing: flight.order.wanted - placed, placement: flight.placement, rule: flight.rule,
                    closedTo: flight.order.excluded.union(flight.placement.holders),
                    family: flight.order.chunk.piece?.chunk)
            }
            if placed < flight.order.wanted { summary.silent.formUnion(flight.placement.asked) }
            freed.append(id)
            queued -= 1
            gate.leave(charge(flight.order))
            conclude(flight.order.chunk, lacking: flight.order.wanted - placed)
        }
        if !freed.isEmpty { await session.withdraw(freed) }
    }

    /// On how many nodes a chunk ended up.
    struct Outcome: Sendable {
        let nodes: Int
        let wanted: Int
        /// So many bring it back.
        let needed: Int
    }

    private func conclude(_ chunk: CatalogChunk, lacking: Int) {
        guard let whole = chunk.piece?.chunk, families[whole] != nil else {
            return note(Outcome(nodes: chunk.quorum - lacking, wanted: chunk.quorum, needed: 1), of: chunk.id)
        }
        guard let outcome = families[whole]?.settle(placed: 1 - lacking) else { return }
        let mayGrow = families[whole]?.pieces.contains { incomplete[$0] != nil } ?? false
        if !mayGrow { families[whole] = nil }
        note(outcome, of: whole)
    }

    private func note(_ outcome: Outcome, of chunk: ChunkID) {
        let isThere = outcome.nodes >= outcome.needed
        if outcome.nodes >= outcome.wanted {
            summary.complete += 1
        } else if isThere {
            summary.partial += 1
        } else {
            summary.failed += 1
        }
        let fewest = target.settings.places - (outcome.wanted - outcome.nodes)
        summary.fewest = min(summary.fewest ?? fewest, fewest)
        concluded(chunk, isThere)
    }

    /// Tells nodes that stored more than was wanted that they may drop it.
    func dropSurplus() async {
        // The copies of a node that does not answer are found by a full audit, or end with their leases.
        for (node, chunks) in surplus { try? await drop(chunks, at: node) }
    }

    private func drop(_ chunks: [ChunkID], at node: NodeID) async throws {
        let replicas = try await context.catalog.replicas(of: chunks)
        let handles = try await context.handles(of: Set(chunks).sorted())
        let byWinners = Dictionary(grouping: handles) {
            replicas[$0.id, default: []].filter(\.state.counts).map(\.node)
        }
        for (winners, own) in byWinners.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) })
        where !winners.isEmpty && !winners.contains(node) {
            try await NodeRequests(context).commit(own, winners: winners, of: mailbox.id, at: node)
        }
    }
}
