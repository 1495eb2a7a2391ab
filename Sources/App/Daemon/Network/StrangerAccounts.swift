import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudMembership
import QuloudNATS

/// The accounts for strangers and visitors on the host's own server.
struct StrangerAccounts: OpenBroker {
    private let server: EmbeddedBroker
    private let linkPasswords: @Sendable () -> [String]
    private let users: Latest<[String: BrokerClient]>

    /// - Parameter users: gets whose each login is, by public nkey.
    init(
        on server: EmbeddedBroker, users: Latest<[String: BrokerClient]>,
        linkPasswords: @escaping @Sendable () -> [String]
    ) {
        self.server = server
        self.users = users
        self.linkPasswords = linkPasswords
    }

    func admit(_ logins: [StrangerList.Login]) async throws {
        let named = logins.map {
            (NKeySeed.publicText($0.pass.login), $0.stranger.map(BrokerClient.stranger) ?? .alias)
        }
        users.set(Dictionary(named) { first, _ in first })
        try await server.admit(strangers: logins.map(BrokerConfig.Member.init), linkPasswords: linkPasswords())
    }

    func serve(_ answer: @escaping @Sendable ([UInt8], NodeID?) async -> [UInt8]?) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for account in [BrokerConfig.Account.strangers, .visitors] {
                group.addTask {
                    try await BrokerDoor.serve(at: await server.settings(in: account)) { message, sender in
                        guard (sender == nil) == (account == .visitors) else { return nil }
                        return await answer(message.content, sender).map { HostMessage($0) }
                    }
                }
            }
            defer { group.cancelAll() }
            try await group.next()
        }
    }

    func purge(_ node: NodeID) async throws {
        let connection = try await NATSConnection.connect(await server.settings(in: .strangers))
        defer { Task { await connection.close() } }
        try await FabricRoom.purge(node, over: connection)
    }

    func prepareStreams(log: @escaping FabricLog) async throws(FabricError) {
        try await FabricLink.prepare(await server.settings(in: .strangers), BrokerConfig.Strangers.streams, log: log)
    }

    /// Runs until cancelled.
    func keepRoom(log: @escaping FabricLog) async {
        var keeper = StreamKeeper(streams: BrokerConfig.Strangers.streams, log: log)
        repeat {
            await keeper.restore(at: await server.settings(in: .strangers))
            try? await FabricRoom.keep(at: await server.settings(in: .strangers), log: log)
        } while (try? await Task.sleep(for: .seconds(5))) != nil
    }
}

extension BrokerIdentity {
    func link(at address: String, number: Int) throws -> OpenLink? {
        Certificates.fingerprint(pem: try keys.authorityCertificate()).map {
            OpenLink(address: address, authority: $0, secret: secret, number: number)
        }
    }

    /// What the server starts with, so that strangers are not turned away after a restart.
    func accounts(for list: StrangerList, members: Set<NodeID>) -> BrokerConfig.Strangers {
        let password = KDF.derive(from: secret, purpose: "open-accounts").withUnsafeBytes { Hex.encode(Array($0)) }
        var accounts = BrokerConfig.Strangers(password: password)
        accounts.logins = list.logins(members: members).map(BrokerConfig.Member.init)
        return accounts
    }
}
