import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// What a holder does with a store request: pure.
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
        /// Other owners for whom this chunk is held.
        package var otherClaims: Int
        /// Of them, those of the member who asks.
        package var memberClaims = 0
        package var freeBytes: Int64
        /// What the member who asks may still fill; below zero when it has more than it may.
        package var grantLeft: Int64 = .max / 2
        package var now: Timestamp

        package init(
            node: NodeID, address: TicketAddress, attempt: Int, held: (state: Holding.State, slot: Int)?,
            isOwn: Bool, groupTaken: Bool, otherClaims: Int = 0, freeBytes: Int64, now: Timestamp
        ) {
            self.node = node
            self.address = address
            self.attempt = attempt
            self.held = held
            self.isOwn = isOwn
            self.groupTaken = groupTaken
            self.otherClaims = otherClaims
            self.freeBytes = freeBytes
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

        var isOfSpace: Bool { self == .full || self == .granted }
    }

    /// Small chunks are taken beyond a grant, up to so much in all.
    static let smallSizeMax = Limits.smallChunkSizeMax
    private static let smallReserve: Int64 = 8 << 20

    package enum Decision: Sendable, Equatable {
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
        if facts.otherClaims >= Limits.claimsPerChunkMax || facts.memberClaims >= Limits.claimsPerMemberMax {
            return .leave(.crowded)
        }
        if spaceShortfall(for: request, facts) > 0 { return .leave(.full) }
        if quotaShortfall(for: request, facts) > 0 { return .leave(.granted) }
        return .store
    }

    /// The bytes that the store lacks for a chunk, if positive.
    static func spaceShortfall(for request: StoreRequest, _ facts: Facts) -> Int64 {
        Int64(request.size) + 4096 - facts.freeBytes
    }

    /// The same for the member's quota.
    static func quotaShortfall(for request: StoreRequest, _ facts: Facts) -> Int64 {
        // Whoever is to forget something has to store a list without it first.
        let reserve = request.size <= smallSizeMax ? smallReserve : 0
        return Int64(request.size) + 4096 - reserve - min(facts.grantLeft, .max / 2)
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
