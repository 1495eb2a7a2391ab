import QuloudCore
import QuloudCrypto

/// The rule for which holders an owner works with in a large network: those that have its data, and enough others.
/// If every owner used every holder, requests and links would grow with the square of the members.
///
/// The group follows from the catalog, so nothing is stored. Each owner ranks the holders differently, which spreads
/// the load.
package struct HolderGroup: Sendable {
    /// An owner that has met no more holders than this uses all of them.
    package static let smallNetworkMax = 16
    private static let recent: Duration = .seconds(30 * 86_400)

    /// How many holders to use for chunks that are on `places` of them.
    package static func size(forPlaces places: Int) -> Int { max(12, places + 4) }

    let known: Set<NodeID>
    let holding: Set<NodeID>
    /// The labels of the holders that are probably still there.
    private let likely: [NodeID: String]
    private let settings: OwnerSettings
    private let salt: [UInt8]

    init(_ nodes: [NodeSummary], settings: OwnerSettings, salt: Bytes32, now: Timestamp) {
        (self.settings, self.salt) = (settings, salt.bytes)
        known = Set(nodes.map(\.node.id))
        holding = Set(nodes.filter { $0.replicas.counting > 0 }.map(\.node.id))
        let seen = nodes.filter { $0.silence.missedAt == nil && now.since($0.node.lastSeen) < Self.recent }
        likely = Dictionary(seen.map { ($0.node.id, $0.node.label) }, uniquingKeysWith: { $1 })
    }

    var isLarge: Bool { known.count > Self.smallNetworkMax }

    func isLarge(with answers: [Announcement]) -> Bool { known.union(answers.map(\.node)).count > Self.smallNetworkMax }

    /// The holders to ask by name.
    var members: Set<NodeID> { filled(from: likely) }

    /// Whether uploads can do without the rest of the network.
    /// - Parameter doubted: holders that may announce space, but are not to be relied on.
    func suffices(_ answers: [Announcement], doubting doubted: Set<NodeID>) -> Bool {
        let (have, possible) = (strength(of: Self.takers(answers, doubted)), strength(of: likely))
        return have.takers == takersMin && have.offSite >= possible.offSite && have.domains >= possible.domains
    }

    /// The group's answers, out of those of the whole network. It includes any new members that it needs.
    func choose(from answers: [Announcement], doubting doubted: Set<NodeID>) -> [Announcement] {
        let takers = Self.takers(answers, doubted)
        guard isLarge(with: answers), takers.count >= takersMin else { return answers }
        let chosen = filled(from: takers)
        return answers.filter { chosen.contains($0.node) }
    }

    private var places: Int { max(settings.places, settings.historyCopies) }
    /// Well below the group's size, or each holder that is offline for a night would be replaced.
    private var takersMin: Int { places + 2 }

    private static func takers(_ answers: [Announcement], _ doubted: Set<NodeID>) -> [NodeID: String] {
        let takers = answers.filter { $0.takesChunks && !doubted.contains($0.node) }
        return Dictionary(takers.map { ($0.node, $0.label) }, uniquingKeysWith: { $1 })
    }

    /// Each count stops at what uploads need.
    private func strength(of takers: [NodeID: String]) -> (takers: Int, offSite: Int, domains: Int) {
        let offSite = takers.values.filter { !settings.isThisSite($0) }
        let domains = offSite.count(where: \.isEmpty) + Set(offSite.filter { !$0.isEmpty }).count
        return (min(takers.count, takersMin), min(offSite.count, places), min(domains, places))
    }

    private func filled(from takers: [NodeID: String]) -> Set<NodeID> {
        var (group, usable) = (holding, takers.filter { holding.contains($0.key) })
        let (size, best) = (Self.size(forPlaces: places), strength(of: takers))
        let ranked = Set(takers.keys).subtracting(holding).map { (rank: SHA256.hash(salt + $0.value.bytes), node: $0) }
        let order = ranked.sorted { $0.rank < $1.rank }.map(\.node)
        if let strangers = settings.strangers {
            // However many strangers there are, they take no friend's place.
            let room = max(0, size - holding.count { !strangers.contains($0) })
            group.formUnion(order.filter { !strangers.contains($0) }.prefix(room))
            usable = takers.filter { group.contains($0.key) }
        }
        for node in order where !group.contains(node) {
            let before = strength(of: usable)
            guard group.count < size || before != best else { break }
            usable[node] = takers[node]
            if group.count < size || strength(of: usable) != before { group.insert(node) } else { usable[node] = nil }
        }
        return group
    }
}
