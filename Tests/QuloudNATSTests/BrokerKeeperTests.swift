import Foundation
import Glibc
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudNATS

/// A keeper in this process. `Tests/Package` runs the real one, and probes what its server can reach.
@Suite(.timeLimit(.minutes(10))) struct BrokerKeeperTests {
    private func withKeeper(_ binary: String, _ body: (BrokerConfig, TestFolder) async throws -> Void) async throws {
        let folder = try TestFolder()
        var config = BrokerConfig(directory: folder.path + "/broker")
        (config.serverPath, config.keeperSocket, config.members) = (binary, folder.path + "/socket", [])
        try #require(mkdir(folder.path + "/kept", 0o700) == 0)
        let listener = try PacketSocket.listen(at: config.keeperSocket)
        let keeper = BrokerKeeper(stateDirectory: folder.path + "/kept", means: [.service])
        Task { await keeper.serve(listener: listener) }
        defer { listener.hangUp() }
        try await body(config, folder)
    }

    private func keptFiles(_ folder: TestFolder) throws -> [String] {
        try FileManager.default.subpathsOfDirectory(atPath: folder.path + "/kept").map {
            ($0 as NSString).lastPathComponent
        }
    }

    @Test(arguments: NATSServers.all) func aKeptServerStartsReloadsRestartsAndLeavesNoSecret(_ binary: String)
        async throws
    {
        try await withKeeper(binary) { config, folder in
            let broker = EmbeddedBroker(config)
            try await broker.start()
            #expect(EmbeddedBroker.savedConfinement(directory: config.directory)?.means.contains(.service) == true)
            #expect(try keptFiles(folder).contains("broker.conf") && !FileAccess.exists(config.directory + "/server"))
            try await broker.admit([], isDoorOpen: true)
            #expect(folder.read("broker/broker.log").contains("Reloaded server configuration"))
            let jetStream = JetStream(try await NATSConnection.connect(await broker.settings))
            _ = try await jetStream.ensureStream(StreamConfig(name: "S", subjects: ["s.>"]))
            var servers: [pid_t] = []
            for await case .running(let id) in await broker.states() {
                servers.append(id)
                if servers.count == 2 { break }
                kill(id, SIGKILL)
            }
            #expect(try await broker.health().streams == 1)
            await broker.stop()
            #expect(try !folder.isRunning(servers[1]) && !keptFiles(folder).contains("broker.conf"))
        }
    }

    @Test func aKeeperThatDoesNotAnswerIsAnErrorAndNoReasonToDoWithout() async throws {
        let folder = try TestFolder()
        var config = BrokerConfig(directory: folder.path + "/broker")
        (config.serverPath, config.keeperSocket) = (NATSServers.all.first, folder.path + "/socket")
        try PacketSocket.listen(at: config.keeperSocket).descriptor.close()
        let error = await #expect(throws: BrokerError.self) { try await EmbeddedBroker(config).start() }
        #expect(error?.kind == .noKeeper)
    }

    @Test(arguments: [
        ["open", "../../etc/quloud"], ["open"], ["put", "../node.key"], ["put", "broker.conf"], ["start", "/bin/sh"],
        [""],
    ])
    func aMalformedRequestIsRefused(_ words: [String]) async throws {
        let folder = try TestFolder()
        let (node, service) = try PacketSocket.pair()
        async let served: Void = BrokerKeeper(stateDirectory: folder.path).serve(service)
        let replies = try await BlockingPool(label: "test", width: 1).run {
            try [["open", "0123456789abcdef"], words].map { request in
                try node.send(request)
                return try node.receive().words.first
            }
        }
        node.hangUp()
        await served
        #expect(replies == ["ok", "noKeeper"])
    }

    @Test(arguments: [
        ("", false, false), ("landlock", false, false), ("seccomp", false, false), ("landlock seccomp", true, true),
        ("user", true, false), ("user landlock", true, true), ("user service", true, true),
    ])
    func confinementIsClaimedOnlyWhereItHolds(means: String, protectsKeys: Bool, hidesFiles: Bool) {
        let confinement = ServerConfinement(text: means)
        #expect(confinement.protectsKeys == protectsKeys && confinement.hidesFiles == hidesFiles)
    }
}
