import QuloudCore
import Synchronization

/// A machine that loses power says no goodbye, and the broker takes minutes to notice. Meanwhile every request to it
/// would wait for its whole timeout.
extension PeerLinks {
    /// A LAN peer's link has fallen silent. Beyond the LAN, a slow line could not be told from a dead one in time.
    struct Absence {
        /// When the peer last failed to answer over the relay, too.
        var confirmedAt: Duration?
    }

    private static let probePatience: Duration = .milliseconds(1500)
    private static let confirmedFor: Duration = .seconds(10)

    func isAbsent(_ peer: NodeID) -> Bool { absence(of: peer) != nil }

    /// Whether the peer is silent on both paths. False if the relay cannot be asked.
    func isGone(_ peer: NodeID) async -> Bool {
        guard let absence = absence(of: peer) else { return false }
        if let last = absence.confirmedAt, time.uptime - last < Self.confirmedFor { return true }
        do throws(FabricError) {
            guard try await exchangeAddresses(with: peer, patience: Self.probePatience) == nil else { return false }
        } catch { return false }
        let now = time.uptime
        return state.withLock { state in
            state.peers[peer]?.absence?.confirmedAt = now
            return state.peers[peer]?.absence != nil
        }
    }

    func noteAlive(_ peer: NodeID) { state.withLock { $0.peers[peer]?.absence = nil } }

    /// A link's requests fail before the carrier reports its end, so a dead link may still be listed.
    private func absence(of peer: NodeID) -> Absence? {
        guard holderSession(peer) == nil else { return nil }
        return state.withLock { state in
            if let known = state.peers[peer], known.absence == nil, known.sessions.contains(where: \.hasLostLocalHolder)
            {
                state.peers[peer]?.absence = Absence()
            }
            return state.peers[peer]?.absence
        }
    }
}
