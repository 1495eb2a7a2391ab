import QuloudCore

/// Decides whether a node accepts an action under a repair token. Permits are checked where they are used.
package enum TokenRule {
    package struct Facts: Sendable {
        package var node: NodeID
        package var sender: NodeID
        package var now: Timestamp
        package var isRevoked = false
        /// Node keys cost nothing, so a token from a stranger would be a way around the sender's quota.
        package var isOwnerKnown = true

        package init(node: NodeID, sender: NodeID, now: Timestamp) {
            (self.node, self.sender, self.now) = (node, sender, now)
        }
    }

    package static func refusal(
        of action: RepairRequest.Action, under token: RepairToken, _ facts: Facts
    ) -> RepairRefusal? {
        let isDelegate = facts.sender == token.terms.delegate && facts.node != token.owner
        let isOwner = facts.sender == token.owner && facts.node == token.terms.delegate
        var isExpired = token.isExpired(at: facts.now)
        let isAllowed: Bool
        switch action {
        case .revoke(let secret): return token.isRevoked(by: secret) ? nil : .beyondRights
        case .probe, .check: isAllowed = isDelegate
        case .fetch(let permit), .store(let permit, _, _, _): isAllowed = isDelegate && permit.copies > 0
        // An owner that returns late still has to learn what its delegate did.
        case .offer, .offerBySection, .readSection, .readPage, .writePage: (isAllowed, isExpired) = (isOwner, false)
        case .other: isAllowed = false
        }
        if facts.isRevoked { return .revoked }
        if isExpired { return .expired }
        guard isAllowed, token.terms.issued <= facts.now.advanced(by: Limits.clockSkew) else { return .beyondRights }
        return facts.isOwnerKnown ? nil : .unknownOwner
    }

    /// The holding after a delegate's renewal; nil if it is not due. Renewing only after half of the lease keeps a
    /// delegate from restarting the deletion lock at will, and a released chunk stays in the trash.
    package static func renewed(
        _ holding: Holding, by terms: RepairToken.Terms, leaseMax: Duration, now: Timestamp
    ) -> Holding? {
        let lease = min(terms.lease, leaseMax)
        guard holding.state == .stored, holding.leaseUntil < now.advanced(by: lease / 2) else { return nil }
        var renewed = holding
        renewed.leaseUntil = now.advanced(by: lease)
        renewed.guardedUntil = GuardRule.later(
            holding.guardedUntil, GuardRule.end(terms.guardFor, lease: lease, from: now))
        return renewed
    }
}
