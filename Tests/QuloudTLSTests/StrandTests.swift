import FoundationEssentials
import QuloudCore
import QuloudCrypto
import QuloudSystem
import QuloudTestKit
import Synchronization
import Testing

@testable import QuloudTLS

@Suite(.timeLimit(.minutes(10))) struct StrandTests {
    private struct Pair {
        let reception: LinkReception
        let dialler: LoopbackNode
        let near: LinkRecorder
        let far: LinkRecorder

        init(idle: Duration = .seconds(3600)) async throws {
            reception = try LinkReception(LoopbackNode { $0.strandIdleTimeout = .seconds(3600) })
            dialler = try LoopbackNode { $0.strandIdleTimeout = idle }
            let ends = try await reception.link(from: dialler)
            near = LinkRecorder(ends.near)
            far = LinkRecorder(ends.far)
        }

        func control(_ end: LinkRecorder) throws -> LinkControl { try #require(end.link as? TLSLink).control }

        func awaitConnections(_ count: Int) async throws {
            while try [near, far].contains(where: { try control($0).sockets.count != count }) {
                if let ending = near.record.endings.first { throw ending }
                try await Task.sleep(for: .milliseconds(5))
            }
        }

        /// In both directions at once.
        func expectArrival(_ ids: Range<UInt32>) async throws {
            let frames = ids.map { LinkFrame.sample($0, size: 400_000 + Int($0)) }
            let before = near.record.frames.count
            let back = Task { [far] in for frame in frames { try await far.link.send(frame) } }
            for frame in frames { try await near.link.send(frame) }
            try await back.value
            for end in [near, far] {
                let isSame = try await end.frames(before + frames.count).dropFirst(before) == frames[...]
                #expect(isSame)
            }
        }
    }

    @Test(arguments: [true, false]) func framesKeepTheirOrderWhileALinkWidens(diallerAsks: Bool) async throws {
        let pair = try await Pair()
        try pair.control(diallerAsks ? pair.near : pair.far).widen()
        try await pair.expectArrival(0..<20)
        try await pair.awaitConnections(8)
        try await pair.expectArrival(20..<40)
        #expect(try pair.control(pair.near).sockets.allSatisfy { $0.progress > 16_000 })
    }

    @Test func aLinkOutlivesItsIdleConnections() async throws {
        let pair = try await Pair(idle: .zero)
        for round in 0..<3 as Range<UInt32> {
            let before = pair.near.link.progress
            try pair.control(pair.near).widen()
            // Each handshake has more bytes than the request and its response.
            while pair.near.link.progress < before + 5000 { try await Task.sleep(for: .milliseconds(5)) }
            try await pair.expectArrival(round * 5..<round * 5 + 5)
            try await pair.awaitConnections(1)
        }
    }

    @Test func theLossOfOneConnectionEndsTheLink() async throws {
        let pair = try await Pair()
        try pair.control(pair.near).widen()
        try await pair.awaitConnections(8)
        try pair.control(pair.near).sockets[3].stopListening()
        #expect(try await pair.far.ending().kind == .closed)
    }

    @Test func onlyTheLinksPeerJoinsItAndMayStillOpenAnother() async throws {
        let pair = try await Pair()
        let token = RandomSource.bytes32()
        let frame = LinkFrame.sample(1, size: 10)
        pair.near.link.post(CarrierMessage.widen(token: token, ports: [0]).frame)
        pair.near.link.post(frame)
        _ = try await pair.far.frames(1)
        for (node, shown) in [(try LoopbackNode(), token), (pair.dialler, Bytes32())] {
            let link = try await node.carrier.dial(pair.reception.endpoint, expecting: nil)
            try await link.send(CarrierMessage.join(token: shown).frame)
            try await link.send(frame)
            #expect(try await LinkRecorder(pair.reception.nextLink()).frames(1) == [frame])
            link.close()
        }
        #expect(try pair.control(pair.far).sockets.count == 1)
    }

    @Test func aRepeatedStripeEndsTheLink() async throws {
        let pair = try await Pair()
        for _ in 0..<2 { pair.near.link.post(CarrierMessage.stripe(.max, [1]).frame) }
        #expect(try await pair.far.ending().kind == .garbled)
    }

    @Test func noPeerCausesConnectionsWithoutBounds() {
        let registry = StrandRegistry()
        // These are released without having joined.
        #expect((0..<100).reduce(0) { sum, _ in sum + registry.permits(7, for: .numbered(1)).count } == 28)
        var others = (2..<100).flatMap { registry.permits(7, for: .numbered($0)) }
        #expect(others.count == StrandBudget.inAll - StrandBudget.perPeer)
        others.removeLast().hasJoined.store(true, ordering: .relaxed)
        #expect(registry.permits(7, for: .numbered(2)).count == 1)
    }

    /// The connections after a minute, on a line that is full with `useful` of them.
    @Test(arguments: [(10, false, 15, 22), (10, false, 1, 8), (0, false, 15, 1), (10, true, 15, 1)])
    func aLinkWidensWhileThatHelpsAgainstLoss(losses: Int, isQueueing: Bool, useful: Int, expected: Int) {
        var rule = WideningRule()
        var reading = LinePace.Reading(roundTrip: 0.04)
        var strands = 1
        for second in 0..<60 {
            reading.delivered += 300_000 * Double(min(strands, useful))
            reading.retransmissions += losses
            if rule.wantsMore(reading, isQueueing: isQueueing, strands: strands, at: Double(second)) { strands += 7 }
        }
        #expect(strands == expected)
    }

    @Test func carrierFramesMatchTheirVectors() throws {
        let file = Checkout.path("Tests/QuloudCoreTests/Vectors/link-connections.txt")
        let vectors = try String(contentsOfFile: file, encoding: .utf8).split(separator: "\n")
        let token = NodeID.numbered(1).value
        let messages: [String: CarrierMessage] = [
            "mark": .mark(1000), "echo": .echo(mark: 1000, arrival: 2000), "join": .join(token: token),
            "widen": .widen(token: token, ports: [40000, 40001]), "agree": .agree(token: token, ports: [0]),
            "stripe": .stripe(5, [1, 2, 3]), "leave": .leave,
        ]
        for (name, message) in messages {
            #expect(vectors.contains("frame_\(name) = \(Hex.encode(message.encoded))"))
            #expect(try CarrierMessage.parse(message.frame.body) == message)
        }
        let bad: [CarrierMessage] = [
            .widen(token: token, ports: [22]), .agree(token: token, ports: Array(2000..<2008)), .stripe(0, []),
        ]
        for message in bad { #expect(throws: WireError.self) { try CarrierMessage.parse(message.frame.body) } }
    }
}
