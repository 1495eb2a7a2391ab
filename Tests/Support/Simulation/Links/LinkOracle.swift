import QuloudCore
import QuloudTestKit
import Synchronization

/// The checks that only worlds with links have. It passes their frames on to the world's own oracle.
final class LinkOracle: Sendable {
    private struct Outage: Sendable {
        let owner: NodeID?
        /// Nodes that responded to the owner over a link, and so could be asked.
        var heard: Set<NodeID> = []
    }
    private struct State {
        var watch: (@Sendable (Crossing) -> Void)?
        var removed: Set<NodeID> = []
        var outage: Outage?
        var opened = 0
        var closed = 0
    }

    private let tally: Tally
    private let violate: @Sendable (Invariant, String) -> Void
    private let state = Mutex(State())

    init(tally: Tally, violate: @escaping @Sendable (Invariant, String) -> Void) {
        self.tally = tally
        self.violate = violate
    }

    func reach(_ milestone: LinkMilestone) { tally.state(milestone.rawValue) }

    // MARK: Frames

    func tap(_ watch: @escaping @Sendable (Crossing) -> Void) { state.withLock { $0.watch = watch } }

    func see(_ crossing: Crossing) {
        let watch = state.withLock { $0.watch }
        watch?(crossing)
    }

    func count(answer kind: Crossing.Kind) {
        switch kind {
        case .fetched: reach(.supplied)
        case .answer(.chain): reach(.chained)
        case .answer(.retrieve): reach(.retrieved)
        case .answer(.prove): reach(.challenged)
        default: break
        }
    }

    /// - Parameter wasRemoved: when its request arrived.
    func responds(_ node: NodeID, to peer: NodeID, wasRemoved: Bool) {
        if wasRemoved { violate(.membersOnly, "\(node.short) answers \(peer.short), which is no longer a member") }
        state.withLock { state -> Void in
            if state.outage?.owner == peer { state.outage?.heard.insert(node) }
        }
    }

    // MARK: Members

    func noteRemoval(of node: NodeID) { state.withLock { _ = $0.removed.insert(node) } }
    func isRemoved(_ node: NodeID) -> Bool { state.withLock { $0.removed.contains(node) } }

    // MARK: The broker's absence

    /// The broker is away, and the owner has no work under way that began before.
    /// - Parameter owner: nil if it has no links.
    func beginOutage(for owner: NodeID?) { state.withLock { $0.outage = Outage(owner: owner) } }
    func endOutage() { state.withLock { $0.outage = nil } }

    /// The owner records that these nodes were silent, or have lost a replica.
    func blames(_ nodes: [NodeID], for what: String) {
        guard let outage = state.withLock(\.outage), let node = nodes.filter({ !outage.heard.contains($0) }).min()
        else { return }
        violate(.outageBlameless, "\(node.short) is blamed for \(what), and could not be asked without the broker")
    }

    func judges(_ before: [Replica], _ after: [Replica]) {
        let counted = Set(before.filter(\.state.counts).map(\.id))
        blames(after.filter { !$0.state.counts && counted.contains($0.id) }.map(\.node), for: "a lost replica")
    }

    // MARK: Links

    /// Returns a number for the link.
    func opensLink() -> Int {
        state.withLock { state in
            state.opened += 1
            return state.opened
        }
    }

    func closesLink() { state.withLock { $0.closed += 1 } }

    /// Once every process has stopped, and no task is left.
    func checkAllAreClosed() {
        let open = state.withLock { $0.opened - $0.closed }
        if open > 0 { violate(.terminates, "\(open) links outlive their processes") }
    }
}

extension LinkOracle {
    /// Whether these nodes have all of the chunks, or enough pieces of each, as far as the catalog knows.
    /// - Parameter isTrue: whether a replica is really there.
    static func finds(
        _ ids: [ChunkID], on nodes: Set<NodeID>, in catalog: any OwnerCatalog, isTrue: (Replica) -> Bool
    ) async throws -> Bool {
        let known = try await catalog.chunks(ids)
        let piecesByChunk = try await catalog.pieces(of: ids)
        let pieceIDs = piecesByChunk.values.joined().map(\.id)
        let all = try await catalog.replicas(of: Set(ids).union(pieceIDs).sorted()).values.joined()
        let there = Set(all.filter { $0.state.counts && nodes.contains($0.node) && isTrue($0) }.map(\.chunk))
        return ids.allSatisfy { id in
            guard let chunk = known[id] else { return false }
            guard chunk.piece == nil else { return true }
            guard let needed = chunk.pieces?.needed else { return there.contains(id) }
            return piecesByChunk[id, default: []].filter { there.contains($0.id) }.count >= needed
        }
    }
}
