import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Testing

@testable import QuloudNATS

/// A broker that is there and cannot work is named as such, so that nobody else is blamed.
@Suite(.timeLimit(.minutes(10)))
struct UnableBrokerTests {
    @Test(arguments: [
        (10077, "no space left on device", "disk is full"),
        (10047, "insufficient storage", "reached its storage limit"),
        (10023, "insufficient resources", "reached its storage limit"), (10118, "stream is offline", "too few servers"),
        (10008, "JetStream system temporarily unavailable", "too few servers"),
        (0, "raft: not leader", "too few servers"),
    ])
    func whatTheServerSaysBecomesWords(_ code: Int, _ detail: String, _ words: String) {
        let error = FabricError(NATSError(.api(code: 503, errorCode: code), "publish to", "a", detail: detail))
        #expect(error.kind == .unable && error.isOfBroker)
        #expect(error.description.contains(words), "\(error)")
    }

    @Test func aStreamThatIsFullOnlyWaits() {
        let error = FabricError(
            NATSError(.api(code: 503, errorCode: 10077), "publish to", "a", detail: "maximum bytes exceeded"))
        #expect(error.kind == .full)
    }

    @Test(arguments: NATSServers.all)
    func aStoreThatIsUsedUpIsNamed(_ binary: String) async throws {
        let folder = try TestFolder()
        let server = try await NATSServerProcess.start(
            binary, jetStream: false,
            extra: "jetstream { store_dir: \"\(folder.path)/small\", max_file_store: 3000000 }", folder: folder)
        let owner = try await JetStreamRelay.connect(
            to: NATSSettings(urls: [await server.url], reconnectWait: .milliseconds(50)), as: .test(1))
        try await owner.open(.numbered(1))
        let entropy = SeededEntropy(seed: 7)
        var found: FabricError?
        for _ in 0..<8 where found == nil {
            let bytes = entropy.bytes(700_000)
            do throws(FabricError) {
                try await owner.publish(bytes, as: SealedChunk.id(of: bytes), in: .numbered(1))
            } catch {
                found = error
            }
        }
        #expect(found?.kind == .unable, "\(found.map { "\($0)" } ?? "nothing was refused")")
        #expect(found?.description.contains("reached its storage limit") == true, "\(found.map { "\($0)" } ?? "")")
        await owner.shutDown()
        await server.stop()
    }
}
