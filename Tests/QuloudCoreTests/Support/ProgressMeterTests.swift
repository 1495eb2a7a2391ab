import QuloudCore
import QuloudFixtures
import QuloudTestKit
import Testing

@Suite struct ProgressMeterTests {
    @Test func aSlowReportIsNotOvertaken() {
        let (told, meter) = (Shared<[Int]>([]), Shared<ProgressMeter<Int>?>(nil))
        let made = ProgressMeter(0, time: ManualTime(), every: .zero) { value in
            // As another thread would, while this one is held up.
            if value == 1 { meter.value?.update { $0 += 1 } }
            told.withLock { $0.append(value) }
        }
        meter.withLock { $0 = made }
        defer { meter.withLock { $0 = nil } }
        made.update { $0 += 1 }
        made.finish()
        #expect(told.value == [1, 2])
    }
}
