import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudNATS

/// Three brokers in a cluster: one that is killed stops nobody for long.
@Suite(.timeLimit(.minutes(10)), .serialized)
struct ClusterTests {
    private static let streams = ["QULOUD_DATA", "QULOUD_TICKETS", "QULOUD_ACKS"]

    private static func copies(of owner: JetStreamRelay) async throws -> [Int] {
        var copies: [Int] = []
        for stream in streams { copies.append(try await owner.link.jetStream.streamInfo(stream).config.replicas) }
        return copies
    }

    @Test(arguments: NATSServers.all)
    func anOwnerInTheMinorityTakesNoHolderForOffline(_ binary: String) async throws {
        let brokers = try await NATSCluster.start(binary)
        let owner = try await JetStreamRelay.connect(to: NATSSettings(urls: [brokers.urls[0]]), as: .test(1))
        for server in brokers.servers.dropFirst() { await server.kill() }
        // A leader takes some seconds to notice that it is alone.
        while (try? await owner.link.jetStream.accountInfo()) != nil { try await Task.sleep(for: .milliseconds(500)) }
        let error = await #expect(throws: FabricError.self) {
            try await owner.ask(
                .numbered(2), .announce, timeout: .seconds(1), request: { _ in [] }, accept: { _ in true })
        }
        #expect(error?.isOfBroker == true)
        await owner.shutDown()
        await brokers.stop()
    }

    @Test(arguments: NATSServers.all)
    func uploadsContinueWhenAServerIsKilled(_ binary: String) async throws {
        let brokers = try await NATSCluster.start(binary)
        let owner = try await JetStreamRelay.connect(
            to: NATSSettings(urls: brokers.urls, reconnectWait: .milliseconds(100)), as: .test(1))
        #expect(try await Self.copies(of: owner) == [3, 3, 3])
        let patient = BrokerWait(BrokerWatch(), time: TestTime(), patience: .seconds(120))
        try await patient.retrying { () throws(FabricError) in try await owner.open(.numbered(1)) }
        let entropy = SeededEntropy(seed: 3)
        for number in 0..<60 {
            if number == 20 { await brokers.servers[1].kill() }
            let bytes = entropy.bytes(20_000)
            try await patient.uploading(probing: owner) { () throws(FabricError) in
                try await owner.publish(bytes, as: SealedChunk.id(of: bytes), in: .numbered(1))
            }
            let isThere = try await patient.retrying { () throws(FabricError) in
                try await owner.has(SealedChunk.id(of: bytes), in: .numbered(1))
            }
            #expect(isThere)
        }
        await owner.shutDown()
        await brokers.stop()
    }
}
