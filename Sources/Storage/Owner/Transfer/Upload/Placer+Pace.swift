import QuloudCore

/// How fast the target is, and whether it advances at all.
extension Placer {
    /// Fits the window to the pace at which a settled chunk went through.
    func measure(_ flight: Flight) {
        guard !flight.placement.holders.isEmpty else { return pace.forget(flight.passage) }
        // The wait for a holder that never answered says nothing about the line.
        pace.end(flight.passage, now: flight.placement.lastReceipt)
        let width = pace.uploadWindow(within: memoryMax)
        guard pace.speed != nil, !hasFailed else { return }
        gate.resize(to: width)
        packer.memoryMax = width / LinkPace.instalmentsUnderWay
        if width != window.value { window.set(width) }
    }

    /// Counts `step` as idle if the target has work and nothing shows that it advances.
    func noteWaiting(_ step: Duration) -> StallRule.Wait {
        let hasWork = queued > 0 || closed
        let isOffering = offering > 0 && target.usesLine && !(target.isPeers && context.broker.isInTrouble)
        if !hasWork {
            idle = .zero
        } else if !isOffering, !session.isUploading, !awaitsFurtherHolders {
            idle += step
        }
        return StallRule.Wait(idle: idle, allowance: target.usesLine ? lineAllowance : .zero)
    }

    /// The next run gives these nodes twice the time, so a very slow line still gets through.
    func noteTooSlow() {
        for node in lastAsked where target.usesLine {
            context.paces.taking.giveUp(context.paces.taking.begin(0, at: node, now: context.time.uptime), at: node)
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
        let taking = context.paces.taking
        let each = lastAsked.map { taking.allowance(for: taking.isKnown($0) ? 0 : pace.underWay, at: $0) }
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
