import QuloudOwner
import Testing

@testable import QuloudCore

@Suite struct RetentionTimeTests {
    private func time(_ own: Int64, _ witnessed: Int64...) -> Int64 {
        RetentionTime.later(own: Timestamp(seconds: own), witnessed: witnessed.map { Timestamp(seconds: $0) }).seconds
    }

    @Test func aClockThatWasSetBackDatesNothing() {
        #expect(time(100, 900, 905, 910) == 900)
        #expect(time(100, 900, 905) == 900)
    }

    @Test func witnessesNeverSetTheTimeBack() {
        #expect(time(1000, 900, 905, 910) == 1000)
        #expect(time(1000) == 1000)
    }

    /// One that lies, or two of five, cannot date snapshots of years to come.
    @Test func aFewLiarsMoveNothing() {
        #expect(time(1000, 9_000_000) == 1000)
        #expect(time(1000, 990, 9_000_000) == 1000)
        #expect(time(1000, 980, 990, 995, 9_000_000, 9_000_000) == 1000)
    }
}
