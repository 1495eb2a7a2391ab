import QuloudCore

/// Chooses the address that a member offers when its operator has named none.
package enum OfferedHost {
    /// A new address restarts the cluster, so the last one stays for as long as the machine has it.
    /// - Parameter seen: where the broker host sees this node connect from.
    package static func choose(from own: [IPAddress], last: String, seen: String?) -> String {
        let seen = seen.flatMap { IPAddress(literal: $0) }
        // Only a broker host on this machine can reach a loopback address.
        let isHostElsewhere = seen != nil && seen?.scope != .loopback
        let candidates = [IPAddress(literal: last), seen].compactMap(\.self)
        let found = candidates.first { own.contains($0) || $0.scope == .loopback && !isHostElsewhere }
        return (found ?? own.first)?.description ?? last
    }
}
