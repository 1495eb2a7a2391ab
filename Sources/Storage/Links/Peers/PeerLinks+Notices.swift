import QuloudCore
import Synchronization

/// Word of a takeover, which has to reach members that have no broker.
extension PeerLinks {
    package struct Notice: Sendable, Equatable {
        /// Unverified.
        package let bytes: [UInt8]
        package let source: IPAddress
    }

    /// The last one from each member.
    package var notices: [NodeID: Notice] { state.withLock { $0.peers.compactMapValues(\.notice) } }

    /// Sends it on all links to members, and on each that opens from now on; nil ends that.
    package func post(notice: [UInt8]?) {
        state.withLock { $0.notice = notice }
        for session in allSessions { showNotice(on: session) }
    }

    func showNotice(on session: LinkSession) {
        let notice = state.withLock { $0.members[session.peer] == nil ? nil : $0.notice }
        if let notice { session.post(.notice(notice)) }
    }

    func keep(notice bytes: [UInt8], from session: LinkSession) {
        state.withLock { state in
            guard state.members[session.peer] != nil else { return }
            state.peers[session.peer, default: Peer()].notice = Notice(bytes: bytes, source: session.remote.ip)
        }
    }
}
