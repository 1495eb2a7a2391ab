import QuloudCore
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudTLS

@Suite(.timeLimit(.minutes(10))) struct TLSCarrierTests {
    static var hasIPv6: Bool {
        guard let ip = AddressLookup.literal("::1") else { return false }
        return (try? TCPSocket.listening(on: Endpoint(ip, port: 0), TLSSettings())) != nil
    }

    /// The kernel completes its connections, and nothing answers on them.
    private func plainServer() throws -> (socket: TCPSocket, endpoint: Endpoint) {
        let ip = try #require(AddressLookup.literal("127.0.0.1"))
        return try TCPSocket.listening(on: Endpoint(ip, port: 0), TLSSettings())
    }

    @Test func silentServerTimesOut() async throws {
        let server = try plainServer()
        defer { server.socket.close() }
        let node = try LoopbackNode { $0.dialTimeout = .milliseconds(50) }
        #expect(await dialFailure(node, server.endpoint) == .silent)
    }

    @Test func cancellingEndsADialAndItsConnection() async throws {
        let server = try plainServer()
        let (node, endpoint) = (try LoopbackNode(), server.endpoint)
        let dial = Task { await dialFailure(node, endpoint) }
        let connection = try await PlainConnection(acceptedBy: server.socket)
        dial.cancel()
        #expect(await dial.value == .closed)
        try await connection.waitUntilClosed()
    }

    @Test func serverOfAnotherKindIsTheWrongPeer() async throws {
        let server = try plainServer()
        let (node, endpoint) = (try LoopbackNode(), server.endpoint)
        let dial = Task { await dialFailure(node, endpoint) }
        let connection = try await PlainConnection(acceptedBy: server.socket)
        try await connection.send(Array("HTTP/1.1 400 Bad Request\r\n\r\n".utf8))
        #expect(await dial.value == .wrongPeer)
        try await connection.waitUntilClosed()
    }

    @Test func anotherProtocolVersionGetsNoLink() async throws {
        let reception = try LinkReception(try LoopbackNode())
        let newer = try LoopbackNode { $0.protocolName = "quloud-link/2" }
        #expect(await dialFailure(newer, reception.endpoint) == .wrongPeer)
        #expect(reception.asked.isEmpty)
    }

    @Test func strangerLearnsWhyItsLinkClosed() async throws {
        let reception = try LinkReception(try LoopbackNode()) { _ in false }
        let stranger = try LoopbackNode()
        let near = LinkRecorder(try await stranger.tls.dial(reception.endpoint, expecting: reception.node.id))
        let ending = try await near.ending()
        #expect(ending.description.hasSuffix("does not admit this node"))
        #expect(reception.asked == [stranger.id])
    }

    @Test func oversizedFrameEndsTheLink() async throws {
        let reception = try LinkReception(try LoopbackNode())
        let stream = try await verifiedStream(to: reception.endpoint)
        let far = LinkRecorder(try await reception.nextLink())
        try stream.encrypt([1, 0, 0, 0, 1, 0xFF, 0xFF, 0xFF, 0xFF])
        try stream.flush()
        let ending = try await far.ending()
        #expect(ending.kind == .garbled)
        #expect(far.record.frames.isEmpty)
        stream.socket.close()
    }

    @Test func unencryptedBytesEndTheLink() async throws {
        let reception = try LinkReception(try LoopbackNode())
        let stream = try await verifiedStream(to: reception.endpoint)
        let far = LinkRecorder(try await reception.nextLink())
        let record: [UInt8] = [23, 3, 3, 0, 32] + [UInt8](repeating: 7, count: 32)
        let sent = try stream.socket.send(record, count: record.count)
        try #require(sent == record.count)
        let ending = try await far.ending()
        #expect(ending.kind == .garbled)
        stream.socket.close()
    }

    @Test func framesSurviveKeyUpdates() async throws {
        let reception = try LinkReception(try LoopbackNode { $0.recordsPerKey = 3 })
        let (near, far) = try await reception.link(from: try LoopbackNode { $0.recordsPerKey = 2 })
        let frames = (0..<4).map { LinkFrame.sample(UInt32($0), size: 200_000) }
        let recorders = [LinkRecorder(near), LinkRecorder(far)]
        for frame in frames {
            near.post(frame)
            far.post(frame)
        }
        for recorder in recorders {
            let isIntact = try await recorder.frames(frames.count) == frames
            #expect(isIntact)
        }
    }

    @Test(.enabled(if: TLSCarrierTests.hasIPv6, "needs IPv6 on loopback"))
    func linksOverIPv6() async throws {
        let reception = try LinkReception(try LoopbackNode(host: "::1"))
        let (near, far) = try await reception.link(from: try LoopbackNode())
        #expect(near.remote.ip.description == "::1")
        #expect(far.remote.ip.description == "::1")
    }

    /// The name is in /etc/hosts, so no query leaves the machine.
    @Test func resolvesAName() async throws {
        let node = try LoopbackNode()
        let addresses = await node.tls.resolve("localhost")
        #expect(addresses.map { $0.description }.contains("127.0.0.1"))
    }

    /// A member's connection after its handshake, on which the test can break the protocol.
    private func verifiedStream(to endpoint: Endpoint) async throws -> TLSStream {
        let dial = try Dial(endpoint, expecting: nil, context: try LoopbackNode().tls.context)
        let outcome = Handoff<Result<TLSStream, any Error>>()
        try SystemThread.start { outcome.give(Result<TLSStream, any Error> { try dial.verifiedStream().stream }) }
        guard let result = await outcome.value() else { throw CancellationError() }
        return try result.get()
    }
}
