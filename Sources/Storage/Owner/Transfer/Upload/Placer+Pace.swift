import QuloudCore

/// How fast the target is, and whether it advances at all.
extension Placer {
    func uploadPace(of node: NodeID) -> LinkPace { context.destinations[node].paces.upload }

    func beginPassage(of flight: Flight, to node: NodeID) {
        guard flight.passages[node] == nil else { return }
        let (size, now) = (flight.order.sealed.count, context.time.uptime)
        flight.passages[node] = context.destinations.measure(node) { $0.upload.begin(size, now: now) }
    }

    /// For a wait that says nothing of the node's line, as when the chunk was not there to be fetched.
    func forgetPassage(of flight: Flight, to node: NodeID) {
        guard let passage = flight.passages.removeValue(forKey: node) else { return }
        context.destinations.measure(node) { $0.upload.forget(passage) }
    }

    func forgetPassages(of id: ChunkID) {
        guard let flight = flights[id] else { return }
        for node in flight.passages.keys { forgetPassage(of: flight, to: node) }
    }

    /// Fits the window to the pace at which a settled chunk went through.
    func measure(_ flight: Flight) {
        guard !flight.placement.holders.isEmpty else { return pace.forget(flight.passage) }
        // The wait for a holder that never answered says nothing about the line.
        pace.end(flight.passage, now: flight.placement.lastReceipt)
        let growth = target.settings.memoryGrowth(overLinks: isLinked)
        let width = pace.uploadWindow(within: growth * memoryMax)
        guard pace.speed != nil, !hasFailed else { return }
        gate.resize(to: width)
        packer.memoryMax = width / LinkPace.instalmentsUnderWay
        if width != window.value { window.set(width) }
    }

    /// Counts `step` as idle if the target has work and nothing shows that it advances.
    func noteWaiting(_ step: Duration) -> StallRule.Wait {
        let hasWork = queued > 0 || closed
        if !hasWork {
            idle = .zero
        } else if !session.isSending, !awaitsFurtherHolders {
            idle += step
        }
        return StallRule.Wait(idle: idle, allowance: target.usesLine ? lineAllowance : .zero)
    }

    /// The next run gives these nodes twice the time, so a very slow line still gets through.
    func noteTooSlow() {
        for node in lastAsked where target.usesLine {
            context.destinations.measure(node) { $0.upload.giveUp($0.upload.begin(0, now: .zero)) }
        }
    }

    /// Some holders work, and `ChunkPlacement` is dealing with the others. It cannot while the broker is away.
    private var awaitsFurtherHolders: Bool {
        guard context.time.uptime - lastTick < StallRule.patience / 2 else { return false }
        return flights.values.contains { flight in
            let family = flight.order.chunk.piece.flatMap { families[$0.chunk] }
            return !flight.placement.holders.isEmpty || family?.nodes.isEmpty == false
        }
    }

    private var lineAllowance: Duration {
        // A store that says why it waits is not merely behind a slow line.
        if target.store?.status.answersPromptly == false { return .zero }
        let each = lastAsked.map(uploadPace).map { $0.allowance(for: $0.speed == nil ? pace.underWay : 0) }
        return each.max() ?? LinkPace().allowance(for: pace.underWay)
    }
}

extension LinkPace {
    static let instalmentsUnderWay = 3

    /// The bytes that a run may have under way. Holders work in order of arrival, and a slice ends only when all of
    /// them are stored, so every other write of this node waits as long as they take: about twelve seconds.
    func uploadWindow(within memoryMax: Int) -> Int {
        let most = max(1, memoryMax / Self.instalmentsUnderWay)
        return Self.instalmentsUnderWay * width(within: min(1 << 20, most)...most)
    }
}
