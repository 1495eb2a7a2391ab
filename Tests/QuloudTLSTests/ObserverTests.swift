import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Testing

@testable import QuloudTLS

@Suite(.timeLimit(.minutes(10))) struct ObserverTests {
    /// Passes one connection on, and keeps what crosses it in each direction. Runs until cancelled.
    private static func tap(_ listener: TCPSocket, to target: Endpoint, into seen: Latest<[[UInt8]]>) async throws {
        var client = try listener.accept()?.socket
        while client == nil {
            try await Task.sleep(for: .milliseconds(5))
            client = try listener.accept()?.socket
        }
        let ends = [try #require(client), try TCPSocket.connecting(to: target, TLSSettings())]
        var (passed, buffer) = ([0, 0], [UInt8](repeating: 0, count: 4096))
        while true {
            for side in 0...1 {
                let count = try ends[side].receive(into: &buffer, count: 4096) ?? 0
                seen.update { $0[side] += buffer.prefix(count) }
                let waiting = Array(seen.value[side].dropFirst(passed[side]))
                if !waiting.isEmpty { passed[side] += try ends[1 - side].send(waiting, count: waiting.count) }
            }
            try await Task.sleep(for: .milliseconds(5))
        }
    }

    @Test func anObserverSeesThatItIsALinkButNeitherIdsNorFrames() async throws {
        let (node, reception) = (try LoopbackNode(), try LinkReception(try LoopbackNode()))
        let ip = try #require(AddressLookup.literal("127.0.0.1"))
        let wire = try TCPSocket.listening(on: Endpoint(ip, port: 0), TLSSettings())
        let seen = Latest<[[UInt8]]>([[], []])
        let tapping = Task { try await Self.tap(wire.socket, to: reception.endpoint, into: seen) }
        defer { tapping.cancel() }
        let near = LinkRecorder(try await node.tls.dial(wire.endpoint, expecting: reception.node.id))
        let secret = Array("the body of a frame".utf8)
        near.link.post(LinkFrame(kind: 5, id: 1, body: secret))
        let far = LinkRecorder(try await reception.nextLink())
        #expect(try await far.frames(1).first?.body == secret)

        #expect(TLSSettings().asksForLink(seen.value[0]))
        let ids = [node.id, reception.node.id]
        for hidden in ids.map(\.value.bytes) + ids.map({ Array($0.short.utf8) }) + [secret] {
            #expect(seen.value.allSatisfy { $0.firstRange(of: hidden) == nil })
        }
    }
}
