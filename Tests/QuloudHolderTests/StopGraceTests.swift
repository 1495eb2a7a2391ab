import QuloudCore
import QuloudTestKit
import Testing

@testable import QuloudHolder

@Suite(.timeLimit(.minutes(10))) struct StopGraceTests {
    @Test func workIsCancelledOnlyAfterTheHolderBeganToStop() async {
        let time = ManualTime()
        let grace = StopGrace(time)
        let silence = Promise<Void>()
        let waiting = Task { try await grace.limit { try await silence.value() } }
        #expect(time.sleeperCount == 0)
        grace.begin()
        while time.sleeperCount == 0 { await Task.yield() }
        time.advance(by: .seconds(1))
        await #expect(throws: CancellationError.self) { try await waiting.value }
    }
}
