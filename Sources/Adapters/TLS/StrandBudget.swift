import QuloudCore

/// Bounds the further connections of a process. One that failed counts for some minutes, which bounds the dials that a
/// peer can cause.
struct StrandBudget: Sendable {
    static let perPeer = 28
    static let inAll = 84
    /// In seconds.
    static let failureSpan = 300.0

    private var taken: [(peer: NodeID, until: Double)] = []

    mutating func take(for peer: NodeID, at now: Double) -> Bool {
        taken.removeAll { $0.until <= now }
        guard taken.count < Self.inAll, taken.count(where: { $0.peer == peer }) < Self.perPeer else { return false }
        taken.append((peer, .infinity))
        return true
    }

    mutating func release(for peer: NodeID, hasFailed: Bool, at now: Double) {
        guard let index = taken.firstIndex(where: { $0.peer == peer && $0.until.isInfinite }) else { return }
        taken[index].until = hasFailed ? now + Self.failureSpan : now
    }
}
