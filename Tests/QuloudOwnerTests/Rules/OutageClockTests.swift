import Testing

@testable import QuloudOwner

@Suite struct OutageClockTests {
    private let clock = OutageClock()

    private func began(from start: Int, to end: Int) -> Duration {
        clock.refused(attemptFrom: .seconds(start), at: .seconds(end), patience: .seconds(20))
    }

    @Test func silenceCountsFromTheLastSignOfLife() {
        clock.succeeded(at: .seconds(102))
        #expect(began(from: 100, to: 117) == .seconds(102))
    }

    @Test func aLongWaitForANodeIsNotAllOutage() {
        #expect(began(from: 100, to: 160) == .seconds(145))
    }

    @Test func laterCallsJoinTheOutage() {
        for second in stride(from: 100, through: 130, by: 2) {
            #expect(began(from: second, to: second) == .seconds(100))
        }
    }

    @Test func aSuccessOrAPauseEndsIt() {
        #expect(began(from: 100, to: 100) == .seconds(100))
        clock.succeeded(at: .seconds(101))
        #expect(began(from: 102, to: 102) == .seconds(102))
        #expect(began(from: 110, to: 110) == .seconds(110))
    }
}
