import Foundation
import QuloudDaemon
import QuloudSystem
import QuloudTestKit
import Testing

/// A broker that no node runs, with the logins that nodes export.
@Suite struct ForeignBrokerTests {
    @Test(.timeLimit(.minutes(10)), arguments: NATSServers.all)
    func exportedLoginsAreEnough(server: String) async throws {
        let folder = try TestFolder()
        let port = try NATSServerProcess.freePort()
        let everywhere = ["QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM": "true", "QULOUD_HOLDER_RESERVE_FREE": "1 MiB"]
        var (nodes, users): ([Node], String) = ([], "")
        for name in ["owner", "holder"] {
            let node = Node(name, in: folder, everywhere)
            let role = name == "owner" ? "--no-holder" : "--no-owner"
            try await node.make("--broker", "nats://127.0.0.1:\(port)", role, "--quorum", "1")
            users += try await node.run("members", "export", "--json").object(MemberExport.self).users
            nodes.append(node.with(["QULOUD_FABRIC_NKEY_SEED_FILE": node.data + "/login.nk"]))
        }
        let broker = try await NATSServerProcess.start(
            server, port: port, extra: "accounts { QULOUD { jetstream: enabled, users: [\n\(users)] } }")
        for node in nodes { try await node.start() }
        let documents = try Documents(at: folder.path + "/documents", megabytes: 1)
        for command in [
            ["backup", documents.path], ["audit", "--all"], ["restore", "latest", "--to", folder.path + "/out"],
        ] {
            let outcome = try await nodes[0].run(command)
            #expect(outcome.exit == .code(0), "\(outcome)")
        }
        #expect(try description(of: folder.path + "/out" + documents.path) == description(of: documents.path))
        for node in nodes { await node.stop() }
        await broker.stop()
    }
}
