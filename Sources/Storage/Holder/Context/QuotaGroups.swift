import QuloudCore
import Synchronization

/// Which node ids share one quota. A stranger gets a new id with each recovery, but has only one seat at the host.
package final class QuotaGroups: Sendable {
    /// Returns the ids that share a quota with this one, itself included; none if it may store nothing.
    package typealias Lookup = @Sendable (NodeID) async throws -> [NodeID]

    private struct State {
        var groups: [NodeID: [NodeID]] = [:]
        var hasAnswered = false
        /// While the host has never answered.
        var silentAt: Duration?
    }

    private let state = Mutex(State())
    private let lookup: Lookup?

    /// A host of release 0.4 never answers, so the first answer gets little time.
    private static let firstPatience: Duration = .seconds(3)
    private static let silencePause: Duration = .seconds(300)
    private static let rememberedMax = 16_384

    /// - Parameter lookup: nil where each id has a quota of its own.
    package init(lookup: Lookup? = nil) { self.lookup = lookup }

    /// As far as it is known. Empty for an id that the host has disowned.
    func group(of node: NodeID) -> [NodeID] { state.withLock { $0.groups[node] } ?? [node] }

    /// Throws if a host that has answered before does not, so that keeping it busy earns no new quota.
    func learn(_ nodes: Set<NodeID>, time: any TimeSource) async throws {
        guard let lookup else { return }
        for node in nodes.sorted() where state.withLock({ $0.groups[node, default: []].isEmpty }) {
            let (hasAnswered, silentAt) = state.withLock { ($0.hasAnswered, $0.silentAt) }
            if hasAnswered {
                keep(try await lookup(node), for: node)
            } else if let silentAt, time.uptime - silentAt < Self.silencePause {
                return
            } else if let group = try? await time.limit(Self.firstPatience, { try await lookup(node) }) {
                keep(group, for: node)
            } else {
                state.withLock { $0.silentAt = time.uptime }
            }
        }
    }

    /// It has a login, so if the host had disowned it, it has joined again.
    func heard(from node: NodeID) {
        state.withLock { if $0.groups[node]?.isEmpty == true { $0.groups[node] = nil } }
    }

    private func keep(_ answer: [NodeID], for node: NodeID) {
        let others = Set(answer.prefix(StrangerList.idsMax)).subtracting([node])
        let group = answer.isEmpty ? [] : (others + [node]).sorted()
        state.withLock { state in
            if state.groups.count >= Self.rememberedMax { state.groups = [:] }
            state.hasAnswered = true
            for id in group + [node] { state.groups[id] = group }
        }
    }
}

extension HolderContext {
    /// The tags of all holdings that count against a member's quota.
    func quotaTags(of member: NodeID) -> [[UInt8]] { quotaGroups.group(of: member).map(keys.memberTag) }

    /// - Returns: nil if nobody is known to ask.
    func renewer(_ sender: NodeID?) async throws -> Renewer? {
        guard let sender else { return nil }
        let tag = keys.memberTag(sender)
        guard settings.isForStrangers else {
            return Renewer(node: sender, tag: tag, own: [tag], left: .max, overhead: 0)
        }
        // Leases are renewed whether or not the host answers.
        let isKnown = (try? await quotaGroups.learn([sender], time: time)) != nil
        let left = isKnown ? grantLeft(to: sender, try await index.usageByMember()) : 0
        let own = Set(quotaTags(of: sender))
        return Renewer(node: sender, tag: tag, own: own, left: left, overhead: settings.overhead(of: 1))
    }
}

/// A node that renews a holding takes it over, since its owner may be on another machine now. A stranger takes over
/// only what fits into its quota, or a second seat could empty the first one's again and again.
struct Renewer {
    let node: NodeID
    let tag: [UInt8]
    let own: Set<[UInt8]>
    var left: Int64
    let overhead: Int64

    mutating func takeOver(_ holding: inout Holding) {
        let cost = Int64(holding.storedSize) + overhead
        if holding.memberTag.map(own.contains) != true {
            guard cost <= left else { return }
            left -= cost
        }
        holding.memberTag = tag
    }
}
