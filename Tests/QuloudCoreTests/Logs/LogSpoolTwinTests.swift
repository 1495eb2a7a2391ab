import QuloudCore
import QuloudTestKit
import Testing

@Suite struct LogSpoolTwinTests {
    @Test(arguments: LogSpoolConformance.allCases)
    func conforms(_ rule: LogSpoolConformance) async throws {
        try await rule.check {
            let spool = InMemoryLogSpool()
            return PortUnderTest(spool) { spool }
        }
    }
}
