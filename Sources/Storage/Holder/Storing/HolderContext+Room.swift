import QuloudCore

/// Expired chunks count as free space: they are deleted when a new chunk needs it.
extension HolderContext {
    /// Expired chunks are looked for only below this much free space, and only up to it.
    private static let headroom: Int64 = 64 << 20

    /// The bytes that may still be stored here, in all and by one member.
    func room(
        for member: NodeID?, _ usage: [[UInt8]: MemberUsage]
    ) async throws -> (forAll: Int64, forMember: Int64) {
        guard let balance = try await balance() else { return (0, 0) }
        let room = max(0, try await addingReclaimable(to: balance, of: nil))
        guard let member else { return (room, room) }
        var left = grantLeft(to: member, usage)
        for tag in quotaTags(of: member) { left = try await addingReclaimable(to: left, of: tag) }
        return (room, max(0, min(room, left)))
    }

    private func addingReclaimable(to free: Int64, of member: [UInt8]?) async throws -> Int64 {
        guard free < Self.headroom else { return free }
        return free + (try await ExpireLeases(self).reclaimable(upTo: Self.headroom - free, of: member))
    }

    /// Deletes expired chunks if only space keeps a request from being accepted. A member's quota is made up from its
    /// own expired chunks, and a member beyond its quota displaces nobody.
    func makeRoom(
        for request: StoreRequest, of tags: [[UInt8]], _ facts: TicketRule.Facts
    ) async throws -> FreedSpace {
        var (freed, facts) = (FreedSpace(), facts)
        guard case .leave(let reason) = TicketRule.decide(request, facts), reason.isOfSpace else { return freed }
        let leases = ExpireLeases(self)
        for tag in tags where freed.own == 0 {
            freed.own = try await leases.reclaim(TicketRule.quotaShortfall(for: request, facts), of: tag)
        }
        facts.add(freed)
        guard TicketRule.quotaShortfall(for: request, facts) <= 0 else { return freed }
        freed.other = try await leases.reclaim(TicketRule.spaceShortfall(for: request, facts), of: nil)
        return freed
    }
}

/// Bytes of expired chunks that were deleted for one request.
struct FreedSpace {
    /// Within the quota of the member that asked.
    var own: Int64 = 0
    var other: Int64 = 0
}

extension TicketRule.Facts {
    mutating func add(_ freed: FreedSpace) {
        grantLeft += freed.own
        freeBytes += freed.own + freed.other
    }
}
