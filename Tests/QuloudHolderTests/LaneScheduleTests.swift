import QuloudCore
import QuloudHolder
import QuloudTestKit
import Testing

@Suite struct LaneScheduleTests {
    /// The seconds at which a holder looks, if an owner sends `announce` at the given ones.
    private func looks(until end: Int, announcing: [Int]) -> [Int] {
        var schedule = LaneSchedule()
        var looks: [Int] = []
        for second in 0...end {
            if announcing.contains(second) { schedule.heard(.numbered(1), at: .seconds(second)) }
            guard schedule.due <= .seconds(second) else { continue }
            looks.append(second)
            schedule.looked(at: .seconds(second), draw: 0.5)
        }
        return looks
    }

    @Test func livenessChecksAndSearchesWakeNobody() {
        #expect(looks(until: 1300, announcing: [10, 11, 14, 615, 1216]) == [0, 450, 900])
    }

    @Test func aStalledUploadKeepsHoldersLooking() {
        let expected: [Int] = [0] + Array(stride(from: 114, through: 154, by: 2))
        #expect(looks(until: 400, announcing: [100, 112, 124]) == expected)
    }

    @Test func anUnscheduledRequestIsWorthAGlance() {
        #expect(looks(until: 400, announcing: [100, 300]) == [0, 302, 304])
    }
}
