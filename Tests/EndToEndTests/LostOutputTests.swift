import QuloudSystem
import QuloudTestKit
import Testing

@Suite struct LostOutputTests {
    @Test func aResultThatAFullDiskLosesIsAFailure() async throws {
        let home = try TestFolder()
        defer { withExtendedLifetime(home) {} }
        let outcome = try await Program.shell("'\(Program.path)' version >/dev/full", home: home.path, [:])
        #expect(outcome.exit == .code(1) && outcome.text.contains("could not write all of its output"), "\(outcome)")
    }
}
