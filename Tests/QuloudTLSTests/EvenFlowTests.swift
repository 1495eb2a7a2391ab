import Glibc
import QuloudCore
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudTLS

@Suite(.timeLimit(.minutes(10))) struct EvenFlowTests {
    private static let fragment = 16_384

    @Test(arguments: [35_000.0, 210_000, 20_000_000]) func everySecondCarriesAboutTheLimit(limit: Double) throws {
        let time = ManualTime()
        let flow = EvenFlow(time) { limit }
        let rate = try #require(flow.rate)
        // An idle hour earns no burst.
        time.advance(by: .seconds(3600))
        for _ in 0..<5 {
            var sent = 0
            for _ in 0..<200 {
                let fragments = (flow.room(at: rate).bytes + Self.fragment - 1) / Self.fragment
                flow.spend(fragments * Self.fragment, at: rate)
                sent += fragments * Self.fragment
                time.advance(by: .milliseconds(5))
            }
            #expect(Double(sent + Self.fragment) >= limit)
            #expect(Double(sent - Self.fragment) <= limit * 1.15)
        }
    }

    @Test func neverSlowsDownUntilConnectionsTimeOut() {
        #expect(EvenFlow(ManualTime()) { 100 }.rate == EvenFlow.slowest)
        #expect(EvenFlow(ManualTime()) { nil }.rate == nil)
    }

    @Test func urgentUploadLiftsItForAWhile() {
        let time = ManualTime()
        let flow = EvenFlow(time) { 35_000 }
        flow.lift(for: .seconds(30))
        #expect(flow.rate == nil)
        time.advance(by: .seconds(30))
        #expect(flow.rate != nil)
    }

    /// Only a lower bound, which a busy machine cannot break.
    @Test func linkSpreadsASingleChunk() async throws {
        let reception = try LinkReception(LoopbackNode())
        let dialler = try LoopbackNode()
        let ends = try await reception.link(from: dialler)
        let (near, far) = (LinkRecorder(ends.near), LinkRecorder(ends.far))
        near.link.spread(by: EvenFlow(TestTime()) { 400_000 })
        let frame = LinkFrame.sample(1, size: 500_000)
        let start = ContinuousClock.now
        try await near.link.send(frame)
        let isSame = try await far.frames(1) == [frame]
        #expect(isSame)
        #expect(ContinuousClock.now - start > .seconds(1))
        withExtendedLifetime((reception, dialler, near)) {}
    }

    @Test func kernelHoldsOtherConnectionsToTheLimitFromTheirFirstWrite() async throws {
        let ip = try #require(AddressLookup.literal("127.0.0.1"))
        let server = try TCPSocket.listening(on: Endpoint(ip, port: 0), TLSSettings())
        let client = try TCPSocket.connecting(to: server.endpoint, TLSSettings())
        let accepted = try await PlainConnection(acceptedBy: server.socket)
        let uplink = QuloudSystem.Uplink(pacesLoopback: true)
        uplink.limit(to: { 50_000 }, slowest: EvenFlow.slowest)
        uplink.pace(client.number)
        uplink.forget(client.number)
        var (rate, size) = (UInt32.max, socklen_t(MemoryLayout<UInt32>.size))
        let status = getsockopt(client.number, SOL_SOCKET, SO_MAX_PACING_RATE, &rate, &size)
        #expect(status == 0)
        #expect(rate <= 50_000)
        withExtendedLifetime((client, accepted)) {}
    }
}
