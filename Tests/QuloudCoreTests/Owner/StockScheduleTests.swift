import QuloudCrypto
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

struct StockScheduleTests {
    private let schedule = StockSchedule(cover: .seconds(30 * 86_400))
    private var run: StockRun { StockRun(seed: Bytes32(), began: day(20)) }

    private func day(_ number: Int) -> Timestamp { Fixture.now.advanced(by: .seconds(number * 86_400)) }

    private func begins(proved: Int, oldest: Int = 0, after last: StockRun? = nil, on today: Int) -> Bool {
        let due = Replica(
            chunk: .numbered(1), node: .numbered(1), state: .valid, since: day(0), provenAt: day(proved),
            nextAudit: day(today), leaseUntil: .distant)
        return schedule.begins(for: due, oldestProof: day(oldest), after: last, now: day(today))
    }

    @Test func aFreshCopyBeginsNoRun() {
        #expect(begins(proved: 0, on: 20) && !begins(proved: 19, on: 20))
    }

    @Test func noCopyWaitsTwiceForOneProof() {
        #expect(!begins(proved: 20, oldest: 0, after: run.ended(at: day(21)), on: 40))
        #expect(begins(proved: 20, oldest: 20, after: run.ended(at: day(21)), on: 40))
    }

    @Test func newSumsWinNoTime() {
        let next = StockRun(seed: Bytes32(), began: day(22), after: run)
        #expect([16, 22, 23].map { schedule.isInTime(next, now: day($0)) } == [false, true, false])
    }

    @Test func theSlowestRunEndsWithinTheCover() {
        #expect(schedule.next(after: day(0), draw: 1).advanced(by: schedule.allowance) < day(30))
    }
}
