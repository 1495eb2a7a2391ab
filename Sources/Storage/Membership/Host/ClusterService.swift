import QuloudCore
import QuloudCrypto

/// The broker host's side of a cluster: it collects offers, keeps the list of co-hosts, and gives each its part.
package actor ClusterService {
    package private(set) var list: CoHostList
    /// Changes when the servers must.
    package nonisolated let generation: Latest<Bytes32>
    /// Held while an operator's change is made and confirmed.
    package nonisolated let turn = AsyncLock()
    package nonisolated let time: any TimeSource
    private let hub: HubService
    private let keys: FabricKeys
    private let entropy: any Entropy
    private let verify: @Sendable ([UInt8]) throws -> ClusterPlan
    private let save: @Sendable (CoHostList) throws -> Void
    private var heard: [NodeID: (offer: HostOffer, at: Duration)] = [:]
    private var issued: ClusterPlan?

    /// A member repeats its offer several times within this span.
    private static let offerSpan: Duration = .seconds(20)

    package init(
        _ list: CoHostList, of hub: HubService, keys: FabricKeys, time: any TimeSource, entropy: any Entropy,
        verify: @escaping @Sendable ([UInt8]) throws -> ClusterPlan,
        save: @escaping @Sendable (CoHostList) throws -> Void
    ) {
        (self.list, self.hub, self.keys) = (list, hub, keys)
        (self.time, self.entropy, self.verify, self.save) = (time, entropy, verify, save)
        generation = Latest(list.generation)
    }

    /// Stays the same until something changes, so that co-hosts need not save it again.
    package var plan: ClusterPlan {
        let number = hub.friends.roster?.number ?? 0
        if let issued, issued.rosterNumber == number, issued.generation == list.generation { return issued }
        let plan = list.plan(rosterNumber: number, at: time.now)
        issued = plan
        return plan
    }

    package var offers: [NodeID: HostOffer] {
        heard.filter { time.uptime - $0.value.at < Self.offerSpan }.mapValues(\.offer)
    }

    /// nil for a message that is not about the cluster.
    package func answer(_ message: [UInt8], from member: NodeID) async throws -> [UInt8]? {
        if message == ClusterPlan.request { return plan.signed(by: keys.signing) }
        guard (try? WireReader(message, expecting: .hostOffer)) != nil else { return nil }
        let (offer, members) = (try HostOffer.parse(message), await hub.list)
        guard members.members.contains(where: { $0.node == member }) else { throw MessageError.foreign }
        heard[member] = (offer, time.uptime)
        var new = list
        if let known = try? verify(offer.plan) {
            new.recover(known, in: members, at: time.now, entropy: entropy)
        }
        new.move(CoHost(member, at: offer.address), entropy: entropy)
        try await adopt(new)
        let plan = plan
        let needsCredentials = plan.address(of: member) != nil && offer.equipped != plan.generation
        return try HostAssignment(
            plan: plan.signed(by: keys.signing),
            credentials: needsCredentials ? keys.credentials(for: member, in: plan, at: time.now) : nil
        ).signed(by: keys.signing, for: offer.replyKey)
    }

    package func choose(_ coHosts: [CoHost]) async throws {
        var new = list
        try new.choose(coHosts, entropy: entropy)
        try await adopt(new)
    }

    /// Returns to the hosts from before a change that did not work. Some have emptied their stores by now.
    package func revert(to earlier: CoHostList) async throws {
        try await adopt(CoHostList(earlier.chosen, generation: entropy.bytes32()))
    }

    /// Starts every server again, with the same hosts and empty stores.
    package func restart() async throws {
        try await revert(to: list)
    }

    /// Call it after the members have changed.
    package func followMembers() async throws {
        let members = await hub.list
        var new = list
        new.follow(members, entropy: entropy)
        try await adopt(new)
    }

    private func adopt(_ new: CoHostList) async throws {
        guard new != list else { return }
        try save(new)
        let isRegrouped = new.generation != list.generation
        list = new
        guard isRegrouped else { return }
        defer { generation.set(new.generation) }
        try await hub.announce(coHosts: new.active.map(\.address.broker))
    }
}
