import QuloudCore
import QuloudCrypto
import QuloudSystem
import Synchronization

/// What the links of one carrier share about further connections: their budget, and those that the listener should expect.
final class StrandRegistry: Sendable {
    /// A place in the budget, until it is released.
    final class Permit: Sendable {
        let hasJoined = Atomic(false)
        private let peer: NodeID
        private let registry: StrandRegistry

        fileprivate init(for peer: NodeID, in registry: StrandRegistry) {
            self.peer = peer
            self.registry = registry
        }

        deinit {
            let hasFailed = !hasJoined.load(ordering: .acquiring)
            registry.budget.withLock { [peer] in $0.release(for: peer, hasFailed: hasFailed, at: LinePace.now) }
        }
    }

    struct Expectation: Sendable {
        let peer: NodeID
        let token: Bytes32
        let permit: Permit
        let link: LinkControl
    }

    private let budget = Mutex(StrandBudget())
    private let expected = Mutex<[Expectation]>([])

    /// As many as the budget has.
    func permits(_ count: Int, for peer: NodeID) -> [Permit] {
        let granted = budget.withLock { budget in (0..<count).count { _ in budget.take(for: peer, at: LinePace.now) } }
        return (0..<granted).map { _ in Permit(for: peer, in: self) }
    }

    func expect(_ expectation: Expectation) { expected.withLock { $0.append(expectation) } }

    func stopExpecting(for link: LinkControl) { expected.withLock { $0.removeAll { $0.link === link } } }

    func expects(_ peer: NodeID) -> Bool { expected.withLock { $0.contains { $0.peer == peer } } }

    /// Gives an incoming connection to the link that its first record names. False if there is none.
    func hand(_ stream: TLSStream, of peer: NodeID, beginning record: [UInt8]) throws(LinkError) -> Bool {
        let found = expected.withLock { all in
            let index = all.firstIndex { $0.peer == peer && CarrierMessage.join(token: $0.token).encoded == record }
            return index.map { all.remove(at: $0) }
        }
        guard let found else { return false }
        try stream.encrypt(record)
        found.link.add(stream, found.permit)
        return true
    }
}
