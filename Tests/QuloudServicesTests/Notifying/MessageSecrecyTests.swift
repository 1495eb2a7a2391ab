import QuloudCore
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

/// A notification has a finding's text and hint, and goes to somebody else's server.
@Suite(.virtualTime) struct MessageSecrecyTests {
    @Test(arguments: [true, false]) func onlyTheLastLineOfAFailedCommandLeavesTheMachine(isBefore: Bool) async throws {
        try await Home.with { home in
            let command = "PGPASSWORD=sesame pg_dump >db.sql"
            (home.sets[0].before, home.sets[0].after) = isBefore ? (command, "") : ("", command)
            home.commands.outcomes.set([command: (1, "INSERT (ada, sesame)\ndisk full")])
            _ = try? await home.backUp()
            let told = try await home.findings().map { "\($0.about) \($0.text) \($0.hint)" }
            #expect(told.contains { $0.contains("exited with status 1: disk full") })
            #expect(!told.contains { $0.contains("sesame") })
        }
    }
}
