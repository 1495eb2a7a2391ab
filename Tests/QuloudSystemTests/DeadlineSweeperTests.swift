import QuloudSystem
import Testing

@Suite struct DeadlineSweeperTests {
    @Test(.timeLimit(.minutes(10))) func supersededTimersDoNotMultiply() async {
        let sweeper = DeadlineSweeper(label: "quloud.test")
        let (fired, firing) = AsyncStream<Void>.makeStream()
        let start = ContinuousClock.now
        for step in (1...50).reversed() {
            _ = sweeper.add(at: start + .milliseconds(10 * step)) { firing.yield() }
        }
        for await _ in fired.prefix(50) {}
        #expect(sweeper.timersStarted <= 100)
    }
}
