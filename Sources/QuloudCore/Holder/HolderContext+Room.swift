/// Expired chunks count as free space: they are deleted when a new chunk needs it.
extension HolderContext {
    /// Expired chunks are looked for only below this much free space, and only up to it.
    private static let headroom: Int64 = 64 << 20

    /// The bytes that a member may still store here.
    func room(for member: NodeID?, _ usage: [[UInt8]: MemberUsage]) async throws -> Int64 {
        guard let balance = try await balance() else { return 0 }
        var room = try await addingReclaimable(to: balance, of: nil)
        if let member {
            let left = try await addingReclaimable(to: grantLeft(to: member, usage), of: keys.memberTag(member))
            room = min(room, left)
        }
        return max(0, room)
    }

    private func addingReclaimable(to free: Int64, of member: [UInt8]?) async throws -> Int64 {
        guard free < Self.headroom else { return free }
        return free + (try await ExpireLeases(self).reclaimable(upTo: Self.headroom - free, of: member))
    }

    /// Deletes expired chunks if only space keeps a request from being accepted, and updates `facts`. A member's quota
    /// is made up from its own expired chunks, and a member beyond its quota displaces nobody.
    /// Returns whether anything was deleted.
    func makeRoom(for request: StoreRequest, of member: [UInt8], _ facts: inout TicketRule.Facts) async throws -> Bool {
        let decision = TicketRule.decide(request, facts)
        guard decision == .leave(.full) || decision == .leave(.granted) else { return false }
        let (leases, before) = (ExpireLeases(self), facts.freeBytes)
        let freed = try await leases.reclaim(TicketRule.quotaShortfall(for: request, facts), of: member)
        facts.grantLeft += freed
        facts.freeBytes += freed
        if TicketRule.quotaShortfall(for: request, facts) <= 0 {
            let missing = TicketRule.spaceShortfall(for: request, facts)
            facts.freeBytes += try await leases.reclaim(missing, of: nil)
        }
        return facts.freeBytes > before
    }
}
