import QuloudCore
import QuloudPresentation
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudOwner
@testable import QuloudServices

/// Work waits for a store that is slow to open if, and only if, it would fail without it.
@Suite(.virtualTime) struct SlowOpeningTests {
    /// The node has members, and has just started. Its stores take two minutes to open, or to fail.
    private func afterReboot(fails: Bool = false, _ body: (ChoosingHome, Home) async throws -> Void) async throws {
        try await ChoosingHome.with { choosing, home in
            try await home.backUp("docs")
            try await home.backUp("films")
            try await choosing.restart(isDaemon: true) { [time = home.time] in
                try await time.sleep(for: .seconds(120))
                if fails { throw BlobStoreError(.failed, "could not connect") }
            }
            try #require(try await choosing.owner.context.stores.attached.isEmpty)
            try await body(choosing, home)
        }
    }

    @Test func aBackupWaitsForItsOnlyStore() async throws {
        try await afterReboot { _, home in
            home.tree.write("/films/new", testBytes(50_000, seed: 77))
            let report = try await home.backUp("films")
            #expect(report.shortfall == nil)
        }
    }

    @Test func aRestoreWaitsForItsOnlyStore() async throws {
        try await afterReboot { _, home in
            let files = try await home.restored("films@latest")
            #expect(files.count == 3)
        }
    }

    @Test func anAuditWaitsForTheStoreThatItNames() async throws {
        try await afterReboot { _, home in
            let report = try await home.perform(AuditRequest(node: "usb"))
            #expect(report.valid > 0)
        }
    }

    @Test func theWaitEndsWithTheCauseOfAFailure() async throws {
        try await afterReboot(fails: true) { _, home in
            let refusal = await #expect(throws: Failure.self) { try await home.backUp("films") }
            #expect(refusal?.message.contains("could not connect") == true)
        }
    }

    @Test func aBackupThatAlsoGoesToMembersDoesNotWait() async throws {
        try await afterReboot { choosing, home in
            try await home.backUp("docs")
            #expect(try await choosing.owner.context.stores.attached.isEmpty)
        }
    }
}
