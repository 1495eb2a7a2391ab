import QuloudCore
import Synchronization

/// Bounds the keys under which a stranger puts heads. A holder remembers replaced heads, so with ever new keys a single
/// chunk could fill the index.
final class HeadBudget: Sendable {
    private let state = Mutex<(keys: [NodeID?: Set<HeadKey>], since: Duration)>(([:], .zero))

    static let keysMax = 16
    private static let period: Duration = .seconds(30 * 86_400)

    func allows(_ key: HeadKey, from sender: NodeID?, at uptime: Duration) -> Bool {
        state.withLock { state in
            if uptime - state.since >= Self.period { state = ([:], uptime) }
            let keys = state.keys[sender, default: []].union([key])
            guard keys.count <= Self.keysMax else { return false }
            state.keys[sender] = keys
            return true
        }
    }
}
