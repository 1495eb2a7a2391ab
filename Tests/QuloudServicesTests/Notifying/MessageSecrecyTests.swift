import QuloudCore
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

/// A notification has a finding's text and hint, and goes to somebody else's server.
@Suite(.virtualTime) struct MessageSecrecyTests {
    @Test(arguments: [true, false]) func aFailedCommandAndItsOutputStayOnTheMachine(isBefore: Bool) async throws {
        try await Home.with { home in
            let command = "PGPASSWORD=sesame pg_dump >db.sql"
            (home.sets[0].before, home.sets[0].after) = isBefore ? (command, "") : ("", command)
            home.commands.outcomes.set([command: (1, "cannot dump the row (ada, sesame)")])
            _ = try? await home.backUp()
            let told = try await home.findings().map { "\($0.about) \($0.text) \($0.hint)" }
            #expect(told.contains { $0.contains(isBefore ? "`before` command" : "`after` command") })
            #expect(!told.contains { $0.contains("sesame") })
        }
    }
}
