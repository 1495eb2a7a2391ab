import QuloudCore

/// What a holder's store has left. `capacityLeft` is negative when it holds more than it offers.
package struct StoreSpace: Sendable, Equatable {
    package var capacityLeft: Int64
    package var diskFree: Int64
    package var reserve: Int64

    package init(capacityLeft: Int64, diskFree: Int64, reserve: Int64) {
        (self.capacityLeft, self.diskFree, self.reserve) = (capacityLeft, diskFree, reserve)
    }

    /// The bytes that may still be stored; negative when the store uses more than it may.
    var balance: Int64 { min(capacityLeft, diskFree - reserve) }

    mutating func free(_ bytes: Int64) {
        capacityLeft += bytes
        diskFree += bytes
    }
}

/// Decides whether a holder takes a new chunk, however the chunk arrives.
///
/// The state of the store, its capacity and its reserve bind every source. The limits of one member bind owners and
/// their delegates, but not the holder's own operator, who may be carrying the only replica.
package enum AdmissionRule {
    package enum Source: Sendable, CaseIterable {
        /// A store request.
        case owner
        /// A repair under the owner's token.
        case delegate
        /// An import, or a member's data on its way back to that member.
        case holderOperator
    }

    package struct Facts: Sendable {
        /// Nil while the store takes nothing.
        package var space: StoreSpace?
        package var isLeaving = false
        /// Negative when the member has more than it may.
        package var quotaLeft: Int64 = .max / 2
        /// Bytes of chunks that others are writing just now. Some may be in the figures above already.
        package var promised: Int64 = 0
        /// Those of them that count against this member's quota.
        package var promisedToMember: Int64 = 0
        /// Other owners for whom this chunk is held.
        package var otherClaims = 0
        /// Those of them that belong to this member.
        package var memberClaims = 0

        package init(space: StoreSpace?) { self.space = space }
    }

    package enum Refusal: Sendable, Equatable {
        case leaving
        case storeFault
        /// The same bytes are held for too many owners.
        case crowded
        case full(SpaceLimit)
    }

    package enum Decision: Sendable, Equatable {
        case admit
        /// Only promises are in the way. They may be counted twice, so they justify no refusal and no deletion.
        case wait(SpaceLimit)
        case refuse(Refusal)
    }

    /// An owner's small chunks are taken beyond its quota, up to so much in all.
    private static let smallAllowance: Int64 = 8 << 20

    package static func decide(size: Int, from source: Source, _ facts: Facts) -> Decision {
        if facts.isLeaving { return .refuse(.leaving) }
        let isCrowded = facts.otherClaims >= Limits.claimsPerChunkMax || facts.memberClaims >= Limits.claimsPerMemberMax
        if isCrowded, source != .holderOperator { return .refuse(.crowded) }
        guard var space = facts.space else { return .refuse(.storeFault) }
        if let limit = limit(on: size, from: source, space, quotaLeft: facts.quotaLeft) { return .refuse(.full(limit)) }
        space.free(-facts.promised)
        let limit = limit(on: size, from: source, space, quotaLeft: facts.quotaLeft - facts.promisedToMember)
        return limit.map { .wait($0) } ?? .admit
    }

    /// The store's limits come first, because more quota would not help then.
    static func limit(on size: Int, from source: Source, _ space: StoreSpace, quotaLeft: Int64) -> SpaceLimit? {
        let needed = needed(for: size)
        if space.diskFree < needed { return .disk }
        if space.capacityLeft < needed { return .capacity }
        if space.balance < needed { return .reserve }
        return quotaShortfall(for: size, from: source, quotaLeft: quotaLeft) > 0 ? .quota : nil
    }

    /// A chunk's size, with its header and the rest of its last block.
    static func needed(for size: Int) -> Int64 { Int64(size) + 4096 }

    /// The bytes that a member's quota lacks for a chunk, if positive.
    static func quotaShortfall(for size: Int, from source: Source, quotaLeft: Int64) -> Int64 {
        guard source != .holderOperator else { return 0 }
        // An owner has to store a new snapshot list before it can forget a snapshot. A delegate must not use that up.
        let allowance = source == .owner && size <= Limits.smallChunkSizeMax ? smallAllowance : 0
        return needed(for: size) - allowance - min(quotaLeft, .max / 2)
    }
}
