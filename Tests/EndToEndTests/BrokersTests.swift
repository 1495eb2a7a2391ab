import Foundation
import Glibc
import QuloudDaemon
import QuloudNATS
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// Three servers that are one broker, one of which is killed while the owner works: it takes seconds, and nobody sees an error.
/// It is always the same one: a server that came back a moment ago does not count as there.
@Suite(.longForm) struct BrokersTests {
    @Test(.timeLimit(.minutes(10)), arguments: NATSServers.all)
    func oneOfThreeIsKilledUnderLoad(_ server: String) async throws {
        let folder = try TestFolder()
        var settings = [
            "QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM": "true", "QULOUD_HOLDER_RESERVE_FREE": "1 MiB",
            "QULOUD_AUDIT_AUTOMATIC": "false", "QULOUD_HEAL_AUTOMATIC": "false",
        ]
        var (nodes, users): ([Node], String) = ([], "")
        for name in ["owner", "holder1", "holder2", "holder3"] {
            let node = Node(name, in: folder, settings)
            let role = name == "owner" ? "--no-holder" : "--no-owner"
            try await node.make("--broker", "nats://127.0.0.1:1", role, "--quorum", "2")
            users += try await node.run("members", "export", "--json").object(MemberExport.self).users
            nodes.append(node)
        }
        let brokers = try await NATSCluster.start(
            server,
            extra: "accounts { QULOUD { jetstream: enabled, users: [\n\(users)\n{ user: test, password: test }] } }")
        let urls = await brokers.urls
        settings["QULOUD_FABRIC_BROKER"] = urls.joined(separator: ",")
        for (index, node) in nodes.enumerated() {
            nodes[index] = node.with(
                settings.merging(["QULOUD_FABRIC_NKEY_SEED_FILE": node.data + "/login.nk"]) { $1 })
        }
        for node in nodes { try await node.start() }
        let broker = brokers.servers[try await leader(at: urls)]
        let owner = nodes[0]
        let documents = try Documents(at: folder.path + "/documents", megabytes: 40)
        try await owner.run("backup", documents.path, losing: broker, after: .seconds(1))
        try await owner.run("audit", "--all", losing: broker, after: .milliseconds(100))
        for pack in nodes[1].packs { unlink(pack) }
        #expect(try await owner.run("audit", "--all").exit == .code(4))
        try await owner.run("heal", losing: broker, after: .milliseconds(200))
        try await owner.run(
            "restore", "latest", "--to", folder.path + "/out", losing: broker, after: .milliseconds(200))
        #expect(try description(of: folder.path + "/out" + documents.path) == description(of: documents.path))
        for node in nodes { await node.stop() }
        await brokers.stop()
    }

    /// Which server the chunks go to. Every stream has a copy at each.
    private func leader(at urls: [String]) async throws -> Int {
        let login = NATSSettings.Credentials.userPassword(user: "test", password: "test")
        let connection = try await NATSConnection.connect(NATSSettings(urls: urls, credentials: login))
        let jetStream = JetStream(connection, timeout: .seconds(10))
        for stream in ["QULOUD_TICKETS", "QULOUD_ACKS", "QULOUD_DATA"] {
            try await eventually("\(stream) has three copies and a leader") {
                let info = try? await jetStream.streamInfo(stream)
                return info?.config.replicas == 3 && info?.cluster?.leader != nil
            }
        }
        let leader = try #require(try await jetStream.streamInfo("QULOUD_DATA").cluster?.leader)
        await connection.close()
        return try #require(Int(leader.suffix(1)))
    }
}

extension Node {
    /// Runs a command that has to succeed although a server is killed in the middle, and starts that server again.
    fileprivate func run(
        _ arguments: String..., losing broker: NATSServerProcess, after time: Duration
    ) async throws {
        let start = ContinuousClock.now
        let running = try await begin(arguments)
        try await Task.sleep(for: time)
        await broker.kill()
        let outcome = await running.outcome()
        print("without one of three brokers:", arguments[0], ContinuousClock.now - start)
        #expect(outcome.exit == .code(0), "\(outcome)")
        try await broker.start()
    }
}
