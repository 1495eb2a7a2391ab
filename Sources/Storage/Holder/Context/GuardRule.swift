import QuloudCore

/// Until when a holder keeps a chunk whoever asks it to let go: pure. Whoever takes over an owner's machine has the owner's keys,
/// and must not be able to erase at once what the owner backed up.
enum GuardRule {
    /// A run tells at its end who holds more than was wanted. That is about what was stored a moment ago, and not guarded.
    static let surplusWithin: Duration = .seconds(86_400)

    /// The end of a guard that begins now; no guard outlasts the lease. `nil` for none.
    static func end(_ span: Duration, lease: Duration, from now: Timestamp) -> Timestamp? {
        span > .zero ? now.advanced(by: min(span, lease, Limits.leaseMax)) : nil
    }

    static func later(_ one: Timestamp?, _ other: Timestamp?) -> Timestamp? {
        [one, other].compactMap(\.self).max()
    }

    /// Until when the holding is kept all the same; `nil` when it may go.
    /// - Parameters:
    ///   - isSurplus: its owner's run says that others hold it.
    ///   - isLeaving: the node is to go, and its copies with it: those at other nodes stay guarded.
    static func forbids(
        lettingGo holding: Holding, isSurplus: Bool, isLeaving: Bool, now: Timestamp
    ) -> Timestamp? {
        guard let end = holding.guardedUntil, end > now, holding.state.isWhole, !isLeaving else { return nil }
        return isSurplus && now.since(holding.storedAt) < surplusWithin ? nil : end
    }
}
