import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Testing

@testable import QuloudNATS

@Suite(.timeLimit(.minutes(10)))
struct AddressExchangeTests {
    @Test(arguments: NATSServers.all)
    func eitherSideCanAsk(_ binary: String) async throws {
        let bench = try await FabricBench(binary)
        let (asker, peer) = (bench.holders[0], bench.holders[1])
        let (node, deliveries) = (peer.member, asker.connection.core.inboxPrefix)
        func ask(_ message: UInt8, patience: Duration) async throws -> Bool {
            try await asker.exchangeAddresses(with: node, patience: patience) { address in
                #expect(!address.text.hasPrefix(deliveries))
                return [message]
            } accept: { answer in
                answer == [7]
            }
        }
        #expect(try await ask(1, patience: .seconds(3600)) == false, "offline")
        let serving = Task {
            try await peer.serve(as: node) { question in
                question.kind == .link && question.sender != nil && question.request == [1] ? [7] : nil
            }
        }
        while try await ask(1, patience: .seconds(60)) == false {}
        #expect(try await ask(2, patience: .milliseconds(100)) == false, "silent, like an older version")
        let isAnswered = try await bench.owner.exchangeAddresses(
            with: node, patience: .seconds(60), request: { _ in [1] }, accept: { $0 == [7] })
        #expect(isAnswered)
        serving.cancel()
        await bench.close()
    }

    @Test(arguments: NATSServers.all)
    func aDenialHarmsNothingElse(_ binary: String) async throws {
        let server = try await NATSServerProcess.start(
            binary,
            extra: """
                authorization { users: [
                  { user: holder, password: pw, permissions: { publish: { deny: ["quloud.v2.node.*.*.link"] } } }
                ] }
                """)
        let broker = NATSSettings(urls: [await server.url], credentials: .userPassword(user: "holder", password: "pw"))
        let holder = try await JetStreamHolderFabric.connect(to: broker, as: .test(2))
        for _ in 0..<2 {
            let error = await fabricFailure {
                try await holder.exchangeAddresses(
                    with: .numbered(5), patience: .seconds(3600), request: { _ in [1] }, accept: { _ in true })
            }
            #expect(error?.kind == .denied)
        }
        #expect(try await holder.waiting(for: holder.member).isEmpty)
        #expect(holder.connection.state.reconnects == 0)
        await holder.shutDown()
        await server.stop()
    }
}
