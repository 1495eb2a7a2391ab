import QuloudCore
import QuloudLinks
import QuloudOwner
import QuloudTestKit
import QuloudTestTraits
import Testing

/// Owners and holders with their real services.
@Suite(.virtualTime, .timeLimit(.minutes(10))) enum LinkSystemTests {}

/// A broker, a network of links and some nodes, all in memory.
final class World: Sendable {
    let time = StoppedTime()
    let broker: SimulatedFabric
    let network: SimulatedLinks
    /// The chunks that were uploaded to the broker, or retrieved through it.
    let relayed = Gathered<Crossing>()
    let isLAN: Bool
    private let nodes = Gathered<TestNode>()

    private init(isLAN: Bool) {
        self.isLAN = isLAN
        var rules = SimulatedFabric.Rules()
        // Holders send no heartbeats while time stands still.
        rules.redeliverAfter = .seconds(86_400)
        // The broker's polls have to end, so its clock runs.
        broker = SimulatedFabric(time: TestTime.virtual, rules: rules)
        network = SimulatedLinks(time: time)
        let relayed = self.relayed
        broker.tap { crossing in
            if crossing.kind == .data || crossing.kind == .answer(.retrieve) { relayed.add(crossing) }
        }
    }

    static func with(isLAN: Bool = false, _ body: (World) async throws -> Void) async throws {
        let world = World(isLAN: isLAN)
        do {
            try await body(world)
        } catch {
            await world.end()
            throw error
        }
        await world.end()
    }

    /// Starts a node that knows no member yet.
    func add(_ number: UInt8, _ kind: TestNode.Kind, book: AddressBook = AddressBook()) async throws -> TestNode {
        let node = try TestNode(number, kind, book: book, in: self)
        nodes.add(node)
        if kind != .owner { await broker.waitUntilServing([node.id]) }
        return node
    }

    /// An owner and its holders, which are members and have no links yet.
    func members(holders kinds: [TestNode.Kind]) async throws -> (owner: TestNode, holders: [TestNode]) {
        let owner = try await add(1, .owner)
        var holders: [TestNode] = []
        for kind in kinds { holders.append(try await add(UInt8(holders.count + 2), kind)) }
        enrol([owner] + holders)
        return (owner, holders)
    }

    /// The same with one link for each pair that can have one.
    func linked(holders kinds: [TestNode.Kind]) async throws -> (owner: TestNode, holders: [TestNode]) {
        let (owner, holders) = try await members(holders: kinds)
        let all: [TestNode] = [owner] + holders.filter { $0.kind == .holder }
        for (index, node) in all.enumerated() {
            for peer in all.dropFirst(index + 1) { try await link(node, to: peer) }
        }
        return (owner, holders)
    }

    /// Gives each of the nodes a roster of all of them.
    func enrol(_ members: [TestNode]) {
        var roster: [NodeID: Set<MemberRole>] = [:]
        for member in members { roster[member.id] = MemberRole.usual }
        for member in members { member.links.setMembers(roster) }
    }

    /// Only one side dials, so that no second link comes and goes during a test.
    func link(_ node: TestNode, to peer: TestNode) async throws {
        try node.remember([.endpoint(peer.endpoint)], of: peer.id)
        await node.links.survey()
        try await eventually { node.isLinked(to: peer) && peer.isLinked(to: node) }
    }

    private func end() async {
        for node in nodes.all { await node.stop() }
        network.close()
        broker.close()
        time.end()
    }
}

/// An owner's catalog and files.
struct TestOwner: Sendable {
    static let fileSize = 2_000_000

    let context: OwnerContext
    let tree = InMemoryTree()

    init(on node: TestNode, quorum: Int, number: UInt8 = 1, edit: (inout OwnerSettings) -> Void = { _ in }) throws {
        var settings = OwnerSettings()
        settings.quorum = quorum
        // However fast time flows, a chunk waits for all its copies, and only addressed tickets are sent.
        settings.placement.giveUpAfter = .seconds(86_400)
        settings.placement.openCallAfter = .seconds(86_400)
        settings.brokerPatience = .seconds(86_400)
        edit(&settings)
        context = OwnerContext(
            keys: try Fixture.owner(number), catalog: InMemoryOwnerCatalog(), fabric: node.connection, time: node.time,
            entropy: node.entropy, settings: settings, ownNode: node.id, limits: node.limits, links: node.fabric)
        tree.write("/home/large", SeededEntropy(seed: 1).bytes(Self.fileSize))
        tree.write("/home/small", [1, 2, 3])
    }

    @discardableResult
    func backup() async throws -> BackupResult {
        try await Backup(context, tree: tree, observer: { _ in }).run(BackupTask([InMemoryTree.path("/home")]))
    }

    /// Whether a restore gives the files back as they are.
    func restores(_ snapshot: Snapshot) async throws -> Bool {
        let target = InMemoryTree()
        let restore = Restore(context, target: target.restoring(into: "/out"), observer: { _ in })
        _ = try await restore.run(snapshot, select: [])
        return target.sketch("/out") == tree.sketch("/").filter { $0.key.hasPrefix("home") }
    }

    func audit() async throws -> AuditResult {
        try await Audit(context.with(context.policy.overLinks), tree: tree, observer: { _ in }).run(.all(on: nil))
    }

    /// One of the chunks that a holder has of this owner.
    func chunk(at holder: TestNode) async throws -> ChunkHandle {
        let holdings = try await holder.holdings()
        let id = try #require(holdings.first).chunk
        let known = try await context.catalog.chunks([id])
        return try #require(known[id]).handle
    }
}
