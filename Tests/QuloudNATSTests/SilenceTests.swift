import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Synchronization
import Testing

@testable import QuloudNATS

/// A broker behind a proxy that passes nothing on, and nodes with nothing to do.
@Suite(.timeLimit(.minutes(10)), .enabled(if: !NATSServers.all.isEmpty, "needs nats-server"))
struct SilenceTests {
    private func withLine(_ body: (LinkProxy, NATSSettings) async throws -> Void) async throws {
        let server = try await NATSServerProcess.start(try #require(NATSServers.all.first))
        let proxy = try LinkProxy(to: await server.port)
        defer { proxy.close() }
        try await body(proxy, NATSSettings(urls: [proxy.url], reconnectWait: .milliseconds(50)))
        await server.stop()
    }

    @Test func silenceEndsRequestsAndTheConnectionsComeBack() async throws {
        try await withLine { proxy, broker in
            let owner = try await JetStreamRelay.connect(to: broker, as: .test(1))
            let reading = owner.asking.core.socket.withLock { $0 }?.reading
            #expect((reading?.received ?? 0) > 0)
            #expect(owner.connection.clientIP == "127.0.0.1")
            proxy.set { $0.isBlackHole = true }
            // The first is in flight when the loss is noticed; the second is not sent.
            for _ in 0..<2 {
                let error = await fabricFailure {
                    try await owner.ask(.numbered(5), .prove, timeout: .seconds(3600)) { _ in [1] }
                }
                #expect(error?.kind == .unreachable)
            }
            proxy.set { $0.isBlackHole = false }
            try await owner.asking.waitUntilConnected(timeout: .seconds(300))
            try await owner.asking.roundTrip()
            let isWatched = owner.asking.core.socket.withLock { $0 != nil }
            #expect(isWatched)
            await owner.shutDown()
        }
    }

    @Test func cancellingAndClosingDoNotWaitForABlockedWrite() async throws {
        try await withLine { proxy, broker in
            let connection = try await NATSConnection.connect(broker)
            proxy.set { $0.isBlackHole = true }
            let flooding = Task<NATSError.Kind?, Never> {
                await kind { () async throws -> Void in
                    while true { try await connection.publish("a", payload: [UInt8](repeating: 1, count: 900_000)) }
                }
            }
            while connection.core.socket.withLock({ $0 })?.reading?.hasUnsent != true {
                try await Task.sleep(for: .milliseconds(20))
            }
            let cancelled = Task { await kind { try await connection.roundTrip() } }
            let waiting = Task { await kind { try await connection.roundTrip() } }
            // Long enough to fill the socket's buffer.
            try await Task.sleep(for: .milliseconds(500))
            flooding.cancel()
            cancelled.cancel()
            #expect(await flooding.value == .cancelled)
            #expect(await cancelled.value == .cancelled)
            await connection.close()
            #expect(await waiting.value != nil)
            #expect(connection.state.link == .closed)
        }
    }

    @Test func emptyQueuesCostOneRequest() async throws {
        try await withLine { proxy, broker in
            let holder = try await JetStreamHolderFabric.connect(to: broker, as: .test(2))
            _ = try await holder.waiting(for: holder.member)
            let before = proxy.passed.up
            #expect(try await holder.waiting(for: holder.member).isEmpty)
            #expect(proxy.passed.up - before < 300)
            await holder.shutDown()
        }
    }

    /// With direct links, tickets wait in the holders' own queues for as long as a backup takes.
    @Test func ticketsForOtherHoldersCostNoLookAtTheLanes() async throws {
        try await withLine { proxy, broker in
            let holder = try await JetStreamHolderFabric.connect(to: broker, as: .test(2))
            let owner = try await JetStreamRelay.connect(to: broker, as: .test(1))
            _ = try await holder.waiting(for: holder.member)
            try await owner.publish([Ticket(address: .node(.numbered(7)), chunk: .numbered(1), request: [3])])
            await owner.shutDown()
            let before = proxy.passed.up
            #expect(try await holder.waiting(for: holder.member).isEmpty)
            #expect(proxy.passed.up - before < 800)
            await holder.shutDown()
        }
    }

    @Test(arguments: NATSServers.all)
    func aLongPullSurvivesTheLossOfItsConsumer(_ binary: String) async throws {
        let bench = try await FabricBench(binary)
        let (holder, jetStream) = (bench.holders[0], bench.owner.link.jetStream)
        let consumer = FabricConsumers.tickets(.node(holder.member), wait: .zero)
        let pulling = Task { try await holder.tickets(from: .node(holder.member), limit: 4, wait: .seconds(3600)) }
        func untilPulling() async throws {
            while (try? await jetStream.consumerInfo(consumer.stream, consumer.name))?.waiting != 1 {
                try await Task.sleep(for: .milliseconds(20))
            }
        }
        try await untilPulling()
        try await jetStream.deleteConsumer(consumer.stream, consumer.name)
        try await untilPulling()
        try await bench.owner.publish([Ticket(address: .node(holder.member), chunk: .numbered(1), request: [3])])
        #expect(try await pulling.value.map(\.payload) == [[3]])
        await bench.close()
    }

    @Test func aPullThatTheServerDoesNotKnowEndsAtTheNextLook() async throws {
        let bench = try await FabricBench(try #require(NATSServers.all.first))
        let holder = bench.holders[0]
        let consumer = FabricConsumers.tickets(.node(holder.member), wait: .zero)
        let lost = try await holder.connection.openDeliveryInbox(
            for: "$JS.API.CONSUMER.MSG.NEXT.\(consumer.stream).\(consumer.name)", countMax: 1, bytesMax: 1)
        try await bench.owner.publish([Ticket(address: .node(holder.member), chunk: .numbered(1), request: [3])])
        var end: NATSError.Kind?
        while end == nil {
            _ = try await holder.waiting(for: holder.member)
            end = await kind { try await lost.next(until: .now + .milliseconds(500)) }
        }
        #expect(end == .consumerGone)
        await bench.close()
    }
}
