import QuloudCore
import QuloudTestKit
import QuloudTestTraits
import Testing

@Suite(.virtualTime) struct RefusalMemoryTests {
    private let time = TestTime()

    /// The seconds at which a caller gets to ask that wants to every five seconds, and is always refused.
    private func attempts(_ memory: RefusalMemory<String>, during span: Int) async throws -> [Int] {
        var attempts: [Int] = []
        for second in stride(from: 0, to: span, by: 5) {
            if memory.standing() == nil {
                attempts.append(second)
                memory.note("no")
            }
            try await time.sleep(for: .seconds(5))
        }
        return attempts
    }

    @Test func thePauseGrowsToAQuarterOfAnHour() async throws {
        let attempts = try await attempts(RefusalMemory(time), during: 6000)
        #expect(attempts.prefix(8) == [0, 5, 10, 15, 25, 40, 60, 90])
        #expect(zip(attempts, attempts.dropFirst()).map { $1 - $0 }.max() == 900)
    }

    @Test func anyOtherOutcomeEndsIt() async throws {
        let memory = RefusalMemory<String>(time)
        _ = try await attempts(memory, during: 100)
        #expect(memory.standing() == "no")
        memory.note(nil)
        #expect(try await attempts(memory, during: 20) == [0, 5, 10, 15])
    }

    @Test func oneCallerAsksForAll() async throws {
        let memory = RefusalMemory<String>(time)
        memory.note("no")
        try await time.sleep(for: .seconds(60))
        #expect([memory.standing(), memory.standing()] == [nil, "no"])
    }
}
