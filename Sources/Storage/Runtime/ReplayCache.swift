import QuloudCore
import Synchronization

/// Nonces of requests that were answered, for as long as their requests are valid. Each belongs to the members whose holdings proved it: a
/// member that overhears a nonce can use it up for its own chunks, and for nobody else's. Questions that prove no holding cost nothing:
/// a member that has more of them here than there is room left is refused, so that a flood is its own affair.
package final class ReplayCache: Sendable {
    private struct State {
        /// By hashes, with a seed of this process: there may be many.
        var seen: [Int: (until: Timestamp, sender: NodeID?)] = [:]
        var bySender: [NodeID: Int] = [:]
        var sweepAt = 0
        var sweptAt = Timestamp(milliseconds: .min)
    }
    private let state = Mutex(State())
    private let capacity: Int

    package init(capacity: Int = 400_000) { self.capacity = capacity }

    /// Remembers the request; throws `.replayed` when any of the holdings has seen it, or when there is no room to tell.
    /// - Parameter sender: of a question that proves no holding.
    package func admit(
        _ context: RequestContext, by holdings: [HoldingKey], from sender: NodeID? = nil, now: Timestamp
    ) throws(MessageError) {
        let marks = holdings.map { holding in
            var hasher = Hasher()
            hasher.combine(context.nonce)
            hasher.combine(holding)
            return hasher.finalize()
        }
        let admitted = state.withLock { state -> Bool in
            // A full one is swept again and again, or it would stay full of what has long expired; but not for every request.
            let isDue = state.seen.count >= min(capacity, max(1024, state.sweepAt))
            if isDue, state.seen.count < capacity || !state.sweptAt.isWithin(.seconds(1), before: now) {
                state.sweptAt = now
                let oldest = now.advanced(by: .zero - Limits.clockSkew)
                state.seen = state.seen.filter { $0.value.until > oldest }
                state.bySender = state.seen.values.reduce(into: [:]) { counts, one in
                    if let sender = one.sender { counts[sender, default: 0] += 1 }
                }
                state.sweepAt = state.seen.count * 2
            }
            let own = sender.map { state.bySender[$0, default: 0] } ?? 0
            guard state.seen.count + own < capacity, marks.allSatisfy({ state.seen[$0] == nil }) else { return false }
            for mark in marks { state.seen[mark] = (context.expires, sender) }
            if let sender { state.bySender[sender] = own + marks.count }
            return true
        }
        guard admitted else { throw .replayed }
    }
}
