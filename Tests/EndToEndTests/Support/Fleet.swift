import Foundation
import Glibc
import QuloudDaemon
import QuloudServices
import QuloudSystem
import QuloudTestKit

/// A broker, holders and an owner on this machine, each a process of its own, in a temporary folder.
final class Fleet: Sendable {
    let folder: TestFolder
    let broker: Broker
    let holders: [Node]
    let owner: Node
    let words: [String]

    var hub: Node { broker.hub }

    /// What makes a small fleet quick: silent holders are lost after a second, and nothing happens by itself.
    static let ownerSettings = [
        "QULOUD_AUDIT_AUTOMATIC": "false", "QULOUD_AUDIT_RETRY_AFTER": "1s", "QULOUD_AUDIT_GRACE": "1s",
        "QULOUD_HEAL_AUTOMATIC": "false",
    ]

    private init(folder: TestFolder, broker: Broker, holders: [Node], owner: Node, words: [String]) {
        self.folder = folder
        self.broker = broker
        self.holders = holders
        self.owner = owner
        self.words = words
    }

    /// Runs `body` with a fleet that is up, and stops it.
    static func with(
        holders count: Int, quorum: Int = 3, login: Broker.Login = .invitation,
        owner settings: [String: String] = [:], hub hubSettings: [String: String] = [:],
        _ body: (Fleet) async throws -> Void
    ) async throws {
        let fleet = try await start(holders: count, quorum: quorum, login: login, owner: settings, hub: hubSettings)
        do {
            try await fleet.awaitLinks()
            try await body(fleet)
        } catch {
            await fleet.stop()
            throw error
        }
        await fleet.stop()
    }

    private static func start(
        holders count: Int, quorum: Int, login: Broker.Login, owner settings: [String: String],
        hub hubSettings: [String: String]
    ) async throws -> Fleet {
        let folder = try TestFolder()
        let broker = try await Broker.start(login, in: folder, hubSettings)
        let owner = Node("owner", in: folder, broker.settings.merging(ownerSettings) { $1 }.merging(settings) { $1 })
        let words = try await broker.admit(owner, "--no-holder", "--quorum", "\(quorum)")
        var holders: [Node] = []
        for number in 1...count { holders.append(try await holder(number, folder, broker)) }
        try await owner.start()
        return Fleet(folder: folder, broker: broker, holders: holders, owner: owner, words: words)
    }

    private static func holder(_ number: Int, _ folder: TestFolder, _ broker: Broker) async throws -> Node {
        let name = "holder\(number)"
        let node = Node(name, in: folder, broker.settings.merging(["QULOUD_NODE_LABEL": name]) { $1 })
        try await broker.admit(node, "--no-owner")
        try await node.start()
        return node
    }

    /// A test that is meant for direct links must not pass on the relay unnoticed.
    private func awaitLinks() async throws {
        guard broker.login == .invitation else { return }
        try await eventually("the owner has a direct link to every holder") {
            // It dials at once, whereas the daemon waits until it needs a peer.
            _ = try await owner.run("friends")
            let peers = try await owner.run("status", "--json").object(StatusReport.self).machine.links?.peers ?? []
            return holders.allSatisfy { holder in peers.contains { $0.name == holder.name && $0.path == .direct } }
        }
    }

    /// One more holder; the caller stops it.
    func join(_ number: Int) async throws -> Node { try await Self.holder(number, folder, broker) }

    /// Recovers the owner's keys and catalog on a new machine.
    func recover(on node: Node, _ options: String...) async throws -> Outcome {
        try folder.write("words", words.joined(separator: "\n") + "\n")
        let places = ["--words-file", folder.path + "/words", "--data-dir", node.data]
        return try await node.run(try await broker.recovery(of: owner) + places + options)
    }

    /// Runs `body` with the owner behind a line of its own.
    func withOwnerBehindLine(_ body: (Node, LinkProxy) async throws -> Void) async throws {
        try require(broker.login == .password, "direct links would bypass the line")
        guard let port = UInt16(broker.url.split(separator: ":").last ?? "") else { throw Failure("no broker port") }
        let proxy = try LinkProxy(to: port)
        defer { proxy.close() }
        await owner.stop()
        let owner = owner.with(["QULOUD_FABRIC_BROKER": proxy.url])
        try await owner.start()
        do {
            try await body(owner, proxy)
        } catch {
            await owner.stop()
            throw error
        }
        await owner.stop()
    }

    private func stop() async {
        await withTaskGroup(of: Void.self) { group in
            for node in holders + [owner] { group.addTask { await node.stop() } }
        }
        await hub.stop()
    }

    // MARK: Asking the owner

    func status() async throws -> OwnerStatus {
        let report = try await owner.run("status", "--json").object(StatusReport.self)
        guard let status = report.owner else { throw Failure("no owner in the status") }
        return status
    }

    /// How many valid replicas each holder has, by label.
    func replicas() async throws -> [String: Int] {
        Dictionary(try await status().holders.map { ($0.label, $0.valid) }, uniquingKeysWith: +)
    }
}
