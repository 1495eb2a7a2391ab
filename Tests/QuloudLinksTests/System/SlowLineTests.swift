import QuloudCore
import QuloudTestKit
import Testing

@testable import QuloudLinks

/// Answers pings at once, and needs a minute at 8 kbit/s for the response to a question.
private final class TricklingLink: Link {
    let peer = NodeID.numbered(1)
    let remote: Endpoint
    private let time: StoppedTime
    private let receive = Latest<(@Sendable (LinkFrame, Duration) -> Void)?>(nil)
    private let question = Latest<(id: UInt32, at: Duration)?>(nil)

    init(_ remote: Endpoint, time: StoppedTime) { (self.remote, self.time) = (remote, time) }

    var progress: UInt64 {
        guard let (id, at) = question.value else { return 0 }
        let elapsed = time.uptime - at
        if elapsed >= .seconds(60) { receive.value?(LinkMessage.answer([1]).frame(id: id), elapsed) }
        return UInt64(elapsed.inSeconds * 1000)
    }

    func start(
        receive: @escaping @Sendable (LinkFrame, Duration) -> Void, closed: @escaping @Sendable (LinkError) -> Void
    ) { self.receive.set(receive) }

    func post(_ frame: LinkFrame) {
        switch try? LinkMessage.parse(frame) {
        case .hello: receive.value?(frame, .zero)
        case .ping: receive.value?(LinkMessage.pong.frame(id: frame.id), .zero)
        case .question: question.set((frame.id, time.uptime))
        default: break
        }
    }

    func send(_ frame: LinkFrame) async throws(LinkError) { post(frame) }
    func spread(by flow: EvenFlow) {}
    func close() { receive.set(nil) }
}

extension LinkSystemTests {
    @Suite struct SlowLineTests {
        @Test func aResponseThatIsStillArrivingOutlastsItsTimeout() async throws {
            let time = StoppedTime()
            let link = TricklingLink(Endpoint(try ip("203.0.113.1"), port: 4223), time: time)
            let session = LinkSession(link, isIncoming: false, isLocal: false, time: time)
            defer { session.close(LinkError(.closed, "the test has ended")) }
            let handlers = LinkSession.Handlers(hello: { _, _ in }, request: { _, _, _ in }, closed: { _, _ in })
            try await session.open(saying: LinkHello(incarnation: 1, serves: true, addresses: []), handlers)
            let response = try await time.flowing {
                try await session.request(.question(.retrieve, [1]), timeout: .seconds(15))
            }
            #expect(response?.message == .answer([1]))
        }
    }
}
