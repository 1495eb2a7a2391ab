import QuloudCore

/// Changes that a holder's operator makes to the terms of one member's chunks.
package struct OverrideTerms: Sendable {
    private let context: HolderContext
    private let member: [UInt8]

    package static let unlockedFor: Duration = .seconds(86_400)

    /// - Parameter member: its tag.
    package init(_ context: HolderContext, member: [UInt8]) { (self.context, self.member) = (context, member) }

    /// Makes every lease last until `end` at least, and takes expired chunks back out of the trash. Released chunks
    /// stay there. Returns how many leases were extended.
    package func extendLeases(until end: Timestamp) async throws -> Int {
        defer { context.members.leasesChanged() }
        let now = context.time.now
        return try await change { holding in
            let isExpired = holding.state == .trashed && holding.leaseUntil < now
            guard holding.state == .stored || isExpired else { return }
            (holding.state, holding.trashedUntil) = (.stored, nil)
            holding.leaseUntil = max(holding.leaseUntil, end)
        }
    }

    /// Empties the member's trash, and for `unlockedFor` deletes at once whatever it releases. This takes the operator,
    /// because the deletion lock must hold against an attacker who has the owner's keys. Returns how many chunks
    /// were in the trash.
    package func unlock() async throws -> Int {
        context.members.unlock(member, until: context.time.uptime + Self.unlockedFor)
        let past = context.time.now.advanced(by: .milliseconds(-1))
        let count = try await change { if $0.state == .trashed { $0.trashedUntil = past } }
        _ = try await ExpireLeases(context).emptyTrash()
        return count
    }

    /// Returns how many holdings `edit` changed.
    private func change(_ edit: (inout Holding) -> Void) async throws -> Int {
        try await context.changeAll(where: { $0.memberTag == member }) { holdings in
            var changed: [Holding] = []
            for holding in holdings {
                var edited = holding
                edit(&edited)
                if edited != holding { changed.append(edited) }
            }
            if !changed.isEmpty { try await context.index.commit(changed) }
            return changed.count
        }
    }
}
