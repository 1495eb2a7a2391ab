import Foundation
import QuloudCore
import QuloudCrypto
import QuloudNATS
import QuloudServices
import QuloudSystem
import QuloudTestKit
import Testing

/// Somebody between a guest and the broker shows a certificate of his own, and hands everything on.
@Suite struct ManInTheMiddleTests {
    private let folder: TestFolder
    private let broker: NATSServerProcess
    private let authorityFile: String

    init() async throws {
        folder = try TestFolder()
        authorityFile = folder.path + "/authority.pem"
        let span = Certificates.Span(begin: 1_750_000_000, end: 4_900_000_000)
        let (signer, key) = (SecretBytes(random: 32), SecretBytes(random: 32))
        let authority = try Certificates.authority(named: "Quloud fabric", seed: signer, span)
        let server = try Certificates.server(
            named: "broker.quloud", seed: key, issuer: ("Quloud fabric", signer), span)
        for (name, bytes) in [
            ("authority.pem", authority), ("broker.pem", server + authority),
            ("key.pem", try Certificates.key(seed: key)),
        ] { try folder.write(name, String(decoding: bytes, as: UTF8.self)) }
        broker = try await NATSServerProcess.start(
            try #require(NATSServers.all.first),
            extra: "tls { cert_file: \"\(folder.path)/broker.pem\", key_file: \"\(folder.path)/key.pem\" }")
    }

    @Test(.timeLimit(.minutes(10))) func learnsNothingAndIsNoticed() async throws {
        let hub = Node(
            "hub", in: folder,
            ["QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM": "true", "QULOUD_BROKER_PUBLIC_HOST": "127.0.0.1"])
        try await hub.make("--quorum", "1")
        try await hub.start()
        let inviting = try await hub.begin("invite", "garden", "--json")
        try await eventually("there is a code") { (try? inviting.soFar().object(InviteReport.self)) != nil }
        let invitation = try inviting.soFar().object(InviteReport.self)
        let relay = try await relay(to: "tls://" + invitation.address)
        let garden = Node("garden", in: folder, ["QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM": "true"])
        let joined = try await garden.run(
            "join", "127.0.0.1:\(await broker.port)", invitation.code, "--data-dir", garden.data)
        #expect(joined.exit == .code(12) && joined.text.contains("the invite code is wrong"), "\(joined)")
        let told = await inviting.outcome()
        #expect(told.exit == .code(12), "\(told)")
        relay.cancel()
        await hub.stop()
        await broker.stop()
    }

    /// Whatever a guest says goes to the right door, and its answer back.
    private func relay(to door: String) async throws -> Task<Void, any Error> {
        let shown = folder.path + "/shown.pem"
        try Data(try await BrokerDoor.authority(at: door)).write(to: URL(fileURLWithPath: shown))
        func settings(_ url: String, _ authority: String) -> NATSSettings {
            NATSSettings(urls: [url], tls: .init(authorityFile: authority, serverName: "broker.quloud"))
        }
        let own = try await NATSConnection.connect(settings("tls://127.0.0.1:\(await broker.port)", authorityFile))
        let guests = try await own.subscribe("quloud.v2.join")
        // The host hands out the code a moment before it hears guests. No invitation has the number 0.
        let knock = JoinHello(
            visit: RandomSource.bytes(JoinHello.visitCount), invitation: 0, share: Point.generator.encoded)
        try await eventually("the host hears guests", within: .seconds(180)) {
            (try? await BrokerDoor.visit(settings(door, shown)).ask(knock.encoded)) != nil
        }
        let line = try await BrokerDoor.visit(settings(door, shown))
        // Once the broker has answered this, it knows of the subscription.
        _ = try await own.flush()
        return Task {
            while let message = try await guests.next(until: nil) {
                guard let reply = message.reply, let answer = try? await line.ask(message.payload) else { continue }
                try await own.publish(reply, payload: answer)
            }
        }
    }
}
