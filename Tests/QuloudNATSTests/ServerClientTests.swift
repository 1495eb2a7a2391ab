import QuloudCore
import QuloudTestKit
import Testing

@testable import QuloudNATS

@Suite(.timeLimit(.minutes(10))) struct ServerClientTests {
    @Test(arguments: NATSServers.all, [false, true])
    func aClientWithoutCredentialsIsNoMember(_ binary: String, isOpen: Bool) async throws {
        let folder = try TestFolder()
        var config = BrokerConfig(directory: folder.path + "/broker")
        config.serverPath = binary
        config.members = []
        if isOpen { config.strangers = .init(password: "secret") } else { config.systemPassword = "secret" }
        let broker = EmbeddedBroker(config)
        try await broker.start()
        // nats-server 2.9 forgets some of its own subscriptions in a reload.
        try await broker.admit([], isDoorOpen: true)
        let system = try await NATSConnection.connect(await broker.settings(in: .system))
        var settings = await broker.settings
        let member = try await NATSConnection.connect(settings)
        _ = try await JetStream(member).accountInfo()
        settings.credentials = .none
        settings.inbox = FabricPermissions.doorInbox
        let guest = try await NATSConnection.connect(settings)

        let clients = try await ServerClient.newest(16, over: system)
        #expect(clients.first { $0.authorizedUser == "quloud" }?.login == .member)
        #expect(clients.first { $0.authorizedUser == BrokerConfig.doorUser }?.login == .guest)
        await #expect(throws: NATSError.self) { try await ServerClient.newest(1, over: guest) }
        for connection in [system, member, guest] { await connection.close() }
        await broker.stop()
    }
}
