import Testing

@testable import QuloudCore
@testable import QuloudOwner

@Suite struct QuietTimeTests {
    @Test func aPollThatHangsHardlyCounts() {
        var quiet = QuietTime()
        quiet.end(now: .seconds(100))
        quiet.note(poll: .milliseconds(250), now: .seconds(101))
        #expect(quiet.since == .seconds(100))
        quiet.note(poll: .seconds(600), now: .seconds(701))
        #expect(quiet.since == .seconds(698))
        quiet.end(now: .seconds(702))
        #expect(quiet.since == .seconds(702))
    }

    /// Found by the simulator: an owner whose link was always full never gave a chunk up.
    @Test func aRunWhereEveryPollHangsComesToItsEnd() {
        var quiet = QuietTime()
        var now = Duration.zero
        for _ in 0..<20 {
            now += .seconds(100)
            quiet.note(poll: .seconds(100), now: now)
        }
        #expect(now - quiet.since == .seconds(40))
    }

    /// Found by the simulator: a broker that refused a call every few seconds kept a backup going on and on.
    @Test func aBrokerThatComesAndGoesKeepsNoRunAlive() {
        var quiet = QuietTime()
        quiet.end(now: .seconds(10))
        for second in 20..<100 { quiet.brokerReturned(now: .seconds(second)) }
        #expect(quiet.since == .seconds(22))
        quiet.end(now: .seconds(100))
        quiet.brokerReturned(now: .seconds(110))
        #expect(quiet.since == .seconds(110))
    }

    @Test func aReceiptDuringAPollIsTheLatest() {
        var quiet = QuietTime()
        quiet.end(now: .seconds(50))
        quiet.note(poll: .seconds(60), now: .seconds(51))
        #expect(quiet.since == .seconds(51))
    }
}
