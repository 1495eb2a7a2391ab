import QuloudCore
import QuloudRuntime
import Synchronization

/// Tells an owner's friends from the holders of an open network. Whoever is not known as a friend is a stranger, so a
/// made-up id never passes for a friend.
package final class Strangers: Sendable {
    private struct State {
        var listed: Set<NodeID> = []
        var listedAt: Duration?
        /// They answer in the members' account without being on the roster.
        var neighbours: Set<NodeID> = []
        var lastFailure: FabricError?
    }

    /// A stranger is called by this and the beginning of its id.
    package static let namePrefix = "stranger-"

    private let state = Mutex(State())
    private let isMember: @Sendable (NodeID) -> Bool
    private let askHost: @Sendable () async throws(FabricError) -> [NodeID]
    private let time: any TimeSource
    private let note: @Sendable (Note) -> Void
    /// Where a member reaches them; nil for a node that has joined by a link, and has no other account.
    let account: BrokerChannel?

    /// - Parameter askHost: for the holders that this owner may use.
    package init(
        time: any TimeSource, account: BrokerChannel? = nil, note: @escaping @Sendable (Note) -> Void = { _ in },
        isMember: @escaping @Sendable (NodeID) -> Bool,
        askHost: @escaping @Sendable () async throws(FabricError) -> [NodeID]
    ) {
        self.account = account
        self.note = note
        self.time = time
        self.isMember = isMember
        self.askHost = askHost
    }

    package func contains(_ node: NodeID) -> Bool {
        !isMember(node) && !state.withLock { $0.neighbours.contains(node) }
    }

    /// The host has let it in, so its id has cost a proof of work.
    func isListed(_ node: NodeID) -> Bool { contains(node) && state.withLock { $0.listed.contains(node) } }

    var listed: Set<NodeID> { state.withLock(\.listed).filter(contains) }

    /// - Parameter answer: to a broadcast among the members.
    func noteNeighbour(announcing answer: [UInt8]) {
        guard account != nil, var reader = try? WireReader(answer, expecting: .announce) else { return }
        guard let node: NodeID = try? reader.id(), !isMember(node) else { return }
        state.withLock { if $0.neighbours.count < Roster.membersMax { $0.neighbours.insert(node) } }
    }

    /// An earlier list serves while the host does not answer.
    /// - Returns: whether the host has sent a new one.
    @discardableResult
    func refresh(ifOlderThan age: Duration) async throws(FabricError) -> Bool {
        let last = state.withLock { $0.listedAt }
        if let last, time.uptime - last < age { return false }
        var listed: Set<NodeID>?
        do { listed = Set(try await askHost()) } catch {
            guard last != nil, error.kind != .denied else { throw error }
        }
        state.withLock { ($0.listed, $0.listedAt) = (listed ?? $0.listed, time.uptime) }
        return listed != nil
    }

    /// For work in the strangers' account. Reports a failure once, and returns nil for it.
    @discardableResult
    func attempt<Value>(_ work: () async throws(FabricError) -> Value) async -> Value? {
        do { return try await work() } catch {
            if !Task.isCancelled, state.withLock({ exchange(&$0.lastFailure, with: error) })?.kind != error.kind {
                note(Note(.brokerDelayed, "cannot reach strangers: \(error)"))
            }
            return nil
        }
    }
}
