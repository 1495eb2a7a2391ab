import QuloudCore
import QuloudRuntime
import QuloudTestKit
import QuloudTestTraits
import Testing

@Suite(.virtualTime) struct RequestFloodTests {
    @Test(.timeLimit(.minutes(10))) func aFloodSlowsOnlyItsSender() async throws {
        let time = TestTime.virtual
        let router = RequestRouter(as: try TokenBench.keys(3), time: time) { _ in }
        let routes = RequestRouter.Routes { _ in
            { _ in
                try await time.sleep(for: .seconds(10))
                return [1]
            }
        }
        @Sendable func isAnswered(_ member: NodeID) async -> Bool {
            let question = Question(
                kind: .retrieve, request: [1], returnAddress: ReturnAddress("inbox"), sender: member)
            return await router.answer(question, by: routes) != nil
        }
        try await withThrowingTaskGroup(of: Bool.self) { flood in
            for _ in 0..<500 { flood.addTask { await isAnswered(.numbered(1)) } }
            try await TestTime.pause(for: .seconds(1))
            let start = time.uptime
            #expect(await isAnswered(.numbered(2)))
            #expect(time.uptime - start == .seconds(10), "another member does not wait")
            let answered = try await flood.reduce(0) { $0 + ($1 ? 1 : 0) }
            #expect(answered == 4 + 48, "half of the places, and its queue")
        }
    }
}
