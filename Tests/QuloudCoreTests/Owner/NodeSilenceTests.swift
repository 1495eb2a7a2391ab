import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore

struct NodeSilenceTests {
    private let time = ManualTime()
    private let node = NodeID.numbered(1)

    private func pass(_ duration: Duration) { time.advance(by: duration) }

    @Test func patienceIsSpentOnceForAllChunks() {
        let silence = NodeSilence(time)
        #expect(!silence.isSilent(node))
        #expect(silence.patience(with: node) == .seconds(30))
        pass(.seconds(8))
        silence.note(silent: node, after: .seconds(8))
        #expect(silence.isSilent(node) && !silence.isSilent(.numbered(2)))
        #expect(silence.patience(with: node) == .seconds(30))
        pass(.seconds(20))
        #expect(silence.patience(with: node) == .seconds(10))
        pass(.seconds(10))
        silence.note(silent: node, after: .seconds(10))
        for _ in 0..<3 { #expect(silence.patience(with: node) == nil) }
    }

    @Test func oneQuestionNowAndThenFindsOutWhetherItIsBack() {
        let silence = NodeSilence(time)
        silence.note(silent: node, after: .seconds(8))
        pass(.seconds(40))
        #expect(silence.patience(with: node) == .seconds(8))
        #expect(silence.patience(with: node) == nil)
        pass(.seconds(30))
        #expect(silence.patience(with: node) == .seconds(8))
        silence.note(answering: node)
        #expect(!silence.isSilent(node))
    }
}
