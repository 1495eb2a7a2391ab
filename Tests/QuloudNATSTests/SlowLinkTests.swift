import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudNATS

/// Slow is not dead: what the adapter does over links that are slow, long, lossy, or cut.
@Suite(.timeLimit(.minutes(10)), .serialized)
struct SlowLinkTests {
    private static let entropy = SeededEntropy(seed: 11)
    private static let chunkSize = 900_000

    private static func chunk() -> (bytes: [UInt8], id: ChunkID) {
        let bytes = entropy.bytes(chunkSize)
        return (bytes, SealedChunk.id(of: bytes))
    }

    /// A server, the line to it, and an owner and a holder behind the line.
    private static func over(
        _ line: LinkProxy.Line, _ binary: String, _ settings: FabricSettings = FabricSettings(),
        _ body: (LinkProxy, JetStreamRelay, JetStreamHolderFabric) async throws -> Void
    ) async throws {
        let server = try await NATSServerProcess.start(binary, extra: "write_deadline: \"60s\"")
        let proxy = try LinkProxy(to: await server.port)
        let broker = NATSSettings(urls: [proxy.url], reconnectWait: .milliseconds(50))
        let owner = try await JetStreamRelay.connect(to: broker, as: .test(1), settings: settings)
        let holder = try await JetStreamHolderFabric.connect(to: broker, as: .test(1), settings: settings)
        try await owner.open(.numbered(1))
        proxy.set { $0 = line }
        try await body(proxy, owner, holder)
        proxy.set { $0 = LinkProxy.Line() }
        await owner.shutDown()
        await holder.shutDown()
        proxy.close()
        await server.stop()
    }

    private static var hasty: FabricSettings {
        var settings = FabricSettings()
        // A fifth of what a chunk takes on the link below.
        settings.publishTimeout = .milliseconds(600)
        settings.requestTimeout = .milliseconds(600)
        return settings
    }

    /// Everything that goes through takes longer than the broker is given, and all of it arrives, once.
    @Test(.longForm, arguments: NATSServers.all)
    func chunksOverASlowLinkArriveOnce(_ binary: String) async throws {
        try await Self.over(LinkProxy.Line(up: 300_000, down: 300_000, delay: .milliseconds(150)), binary, Self.hasty) {
            proxy, owner, holder in
            let chunks = (0..<4).map { _ in Self.chunk() }
            let before = proxy.passed
            try await forAll(chunks.map(\.id)) { id async throws(FabricError) in
                guard let bytes = chunks.first(where: { $0.id == id })?.bytes else { return }
                try await owner.publish(bytes, as: id, in: .numbered(1))
            }
            let up = proxy.passed.up - before.up
            #expect(up < 4 * Self.chunkSize * 11 / 10, "\(up) bytes for 4 chunks: some were sent again")
            #expect(try await holder.fetch(chunks[0].id, from: .numbered(1)) == chunks[0].bytes)
            #expect(try await owner.has(chunks[3].id, in: .numbered(1)))
        }
    }

    /// Small questions get through while chunks are on their way.
    @Test(.longForm) func whatIsUnderWayDoesNotHoldUpTheRest() async throws {
        let binary = try #require(NATSServers.all.first)
        try await Self.over(LinkProxy.Line(up: 300_000, delay: .milliseconds(20)), binary) { proxy, owner, _ in
            let chunks = (0..<6).map { _ in Self.chunk() }
            let sending = Task {
                try await forAll(chunks.map(\.id)) { id async throws(FabricError) in
                    guard let bytes = chunks.first(where: { $0.id == id })?.bytes else { return }
                    try await owner.publish(bytes, as: id, in: .numbered(1))
                }
            }
            while proxy.passed.up < Self.chunkSize { try await Task.sleep(for: .milliseconds(20)) }
            _ = try await owner.receipts(in: .numbered(1), limit: 1, wait: .milliseconds(1))
            #expect(proxy.passed.up < Self.chunkSize * chunks.count, "the question waited behind every chunk")
            try await sending.value
        }
    }

    /// A pull waits behind what is being sent for longer than the server is given to answer it. Were it given up, what it
    /// brings would come again only after the consumer's ack wait.
    @Test(.longForm, arguments: NATSServers.all)
    func aPullBehindAChunkIsNotLost(_ binary: String) async throws {
        let server = try await NATSServerProcess.start(binary)
        let proxy = try LinkProxy(to: await server.port)
        let connection = try await NATSConnection.connect(NATSSettings(urls: [proxy.url]))
        let jetStream = JetStream(connection, timeout: .milliseconds(500))
        _ = try await jetStream.ensureStream(StreamConfig(name: "WORK", subjects: ["work.>"]))
        _ = try await jetStream.createConsumer("WORK", ConsumerConfig(name: "lane"))
        for number in 0..<3 { _ = try await jetStream.publish("work.\(number)", payload: [UInt8(number)]) }
        proxy.set { $0.up = 300_000 }
        for expires in [Duration.zero, .milliseconds(250), .seconds(4)] {
            try await connection.publish("elsewhere", payload: Self.entropy.bytes(Self.chunkSize))
            let pull = try await jetStream.pull("WORK", "lane", batch: 1, expires: expires).all()
            #expect(pull.messages.count == 1 && pull.end == .complete, "\(pull)")
        }
        await connection.close()
        proxy.close()
        await server.stop()
    }

    /// A line that loses a piece in twenty is slow, not dead; one that is cut is gone at once and comes back.
    @Test func lossAndCutsCostTimeOnly() async throws {
        let binary = try #require(NATSServers.all.first)
        var line = LinkProxy.Line(up: 2_000_000, down: 2_000_000, delay: .milliseconds(10), loss: 0.05)
        line.retransmission = .milliseconds(100)
        try await Self.over(line, binary, Self.hasty) { proxy, owner, holder in
            let (bytes, id) = Self.chunk()
            try await owner.publish(bytes, as: id, in: .numbered(1))
            #expect(try await holder.fetch(id, from: .numbered(1)) == bytes)
            let other = Self.chunk()
            // However late the cut comes, the upload cannot have ended before it.
            proxy.set { $0.isBlackHole = true }
            let sending = Task { () -> FabricError? in
                do throws(FabricError) {
                    try await owner.publish(other.bytes, as: other.id, in: .numbered(1))
                    return nil
                } catch {
                    return error
                }
            }
            try await Task.sleep(for: .milliseconds(300))
            proxy.cut()
            #expect(await sending.value?.kind == .unreachable)
            proxy.cut()
            proxy.set { $0.isBlackHole = false }
            // What comes back may be cut off again while the line loses so much: whoever publishes is as patient as owners are.
            let patient = BrokerWait(BrokerWatch(), time: TestTime(), patience: .seconds(120))
            try await patient.uploading(probing: owner) { () throws(FabricError) in
                try await owner.publish(other.bytes, as: other.id, in: .numbered(1))
            }
            let isThere = try await patient.retrying { () throws(FabricError) in
                try await owner.has(other.id, in: .numbered(1))
            }
            #expect(isThere)
        }
    }

    /// A node's silence is told from the line's: behind a black hole nobody is said to be silent.
    @Test func aSilentLineIsNotASilentNode() async throws {
        let binary = try #require(NATSServers.all.first)
        try await Self.over(LinkProxy.Line(), binary) { proxy, owner, holder in
            let node = NodeID.numbered(5)
            let serving = Task { try? await holder.serve(as: node) { _ in nil } }
            try await Task.sleep(for: .milliseconds(500))
            func ask(_ timeout: Duration) async -> FabricError? {
                do throws(FabricError) {
                    _ = try await owner.ask(node, .prove, timeout: timeout) { _ in [1] }
                    return nil
                } catch {
                    return error
                }
            }
            #expect(await ask(.milliseconds(300))?.kind == .timeout, "it is there, and says nothing")
            proxy.set { $0.isBlackHole = true }
            let asking = Task { await ask(.milliseconds(300)) }
            try await Task.sleep(for: .seconds(3))
            proxy.cut()
            proxy.set { $0.isBlackHole = false }
            #expect(await asking.value?.kind == .unreachable)
            serving.cancel()
        }
    }
}
