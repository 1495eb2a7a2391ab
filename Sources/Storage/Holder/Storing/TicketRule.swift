import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// What a holder does with a store request: pure. Whether it has space for a new chunk is `AdmissionRule`'s matter.
package enum TicketRule {
    package struct Facts: Sendable {
        package var node: NodeID
        package var address: TicketAddress
        /// Deliveries of this ticket so far.
        package var attempt: Int
        /// State and slot of what is held for the same owner, if anything is.
        package var held: (state: Holding.State, slot: Int)?
        package var isOwn: Bool
        /// The node vouches for nothing any more that owners are to have elsewhere.
        package var isLeaving = false
        package var groupTaken: Bool
        package var now: Timestamp

        package init(
            node: NodeID, address: TicketAddress, attempt: Int, held: (state: Holding.State, slot: Int)?,
            isOwn: Bool, groupTaken: Bool, now: Timestamp
        ) {
            self.node = node
            self.address = address
            self.attempt = attempt
            self.held = held
            self.isOwn = isOwn
            self.groupTaken = groupTaken
            self.now = now
        }
    }

    package enum Reason: String, Sendable, CaseIterable {
        case own = "own chunk"
        case excluded = "excluded"
        case held = "already held"
        case group = "group"
        case leaving = "leaving"
        case crowded = "held for too many"
        case full = "no room"
        case granted = "beyond the member's quota"

        init(_ refusal: AdmissionRule.Refusal) {
            switch refusal {
            case .leaving: self = .leaving
            case .crowded: self = .crowded
            case .full(.quota): self = .granted
            case .full, .storeFault: self = .full
            }
        }
    }

    package enum Decision: Sendable, Equatable {
        /// If it is admitted.
        case store
        /// Held already: send the receipt again. The slot is filled by it only if it is the same one.
        case resend(fillsSlot: Bool)
        /// Not for this node: others may take it.
        case leave(Reason)
        /// Nobody is to see it again.
        case drop(MessageError)
    }

    /// After so many deliveries a ticket that nobody takes is dropped: the owner issues it again if it is still wanted.
    package static let attemptsMax = 24

    package static func decide(_ request: StoreRequest, _ facts: Facts) -> Decision {
        guard request.expires > facts.now.advanced(by: .zero - Limits.clockSkew),
            request.issued < facts.now.advanced(by: Limits.clockSkew)
        else { return .drop(.expired) }
        guard request.address == facts.address, request.node == nil || request.node == facts.node else {
            return .drop(.misdirected)
        }
        if facts.isOwn { return .leave(.own) }
        if request.excluded.contains(facts.node) { return .leave(.excluded) }
        if facts.isLeaving { return .leave(.leaving) }
        if let held = facts.held, held.state.isWhole {
            return .resend(fillsSlot: held.slot == request.slot || facts.address == .node(facts.node))
        }
        // Whoever asks this very node knows what counts of what is here.
        if facts.groupTaken, request.node == nil { return .leave(.group) }
        return .store
    }

    /// How a ticket that this node leaves is settled: one addressed to it alone is done with, one in a lane comes to
    /// others after a pause that grows with every bounce.
    package static func settlement(leaving facts: Facts, draw: Double) -> Settlement {
        if case .node = facts.address { return .done }
        guard facts.attempt < attemptsMax else { return .done }
        let pause = Backoff(.milliseconds(100), upTo: .seconds(10)).pause(after: facts.attempt + 1)
        return .later(.milliseconds(Int64(Double(pause.wholeMilliseconds) * (0.5 + draw))))
    }
}

/// Which lane a holder works next: the one with the most waiting. Nodes break ties differently, so they spread.
package enum LaneChoice {
    package static func choose(waiting: [TicketAddress: Int], node: NodeID) -> Int? {
        let bytes = node.value.bytes
        var best: (lane: Int, count: Int, tie: UInt8)?
        for lane in 0..<Limits.lanes {
            guard let count = waiting[.lane(lane)], count > 0 else { continue }
            let candidate = (lane, count, bytes[lane])
            if let current = best, (current.count, current.tie) >= (candidate.1, candidate.2) { continue }
            best = candidate
        }
        return best?.lane
    }
}
