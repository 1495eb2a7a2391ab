import Foundation
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// Searches the models of the protocol (Tests/Model) within small bounds; `scripts/model` searches them within larger ones.
/// The promises must hold, and the loss of each cure must be noticed.
@Suite(.serialized) struct ModelTests {
    static let searches = [
        "chunk: clocks jump", "chunk: disks fail", "chunk: two replicas", "chunk: in the end",
        "chunk: two replicas in the end",
        "chunk without OWNER_IN_RECEIPT", "chunk without NODE_IN_TICKET", "chunk without MAILBOX_PER_RUN",
        "chunk without LEASE_IN_ANSWER", "chunk without RENEWAL_FROM_TRASH", "chunk without LOSS_NEEDS_WITNESS",
        "chunk without SILENCE_IN_REAL_TIME", "chunk without COMMIT_TRASHES", "chunk without COMMIT_NAMES_RUN",
        "head: extends", "head: no silent fork", "head without HEADS_EXTEND", "head without REFUSAL_STOPS",
    ]

    @Test(.longForm, .timeLimit(.minutes(10)), arguments: searches) func comesOutAsItMust(_ search: String) async throws
    {
        let (exit, output) = try await model("--small", "--exactly", search)
        #expect(exit == .code(0), "\(output)")
        // Nothing searched proves nothing.
        #expect(output.contains("1 as they must be, 0 not"), "\(output)")
        print("model: \(output.split(separator: "\n").first ?? "")")
    }

    @Test func noSearchIsLeftOut() async throws {
        let (exit, output) = try await model("--list")
        #expect(exit == .code(0))
        #expect(output.split(separator: "\n").map(String.init) == Self.searches)
    }

    private func model(_ arguments: String...) async throws -> (exit: ChildProcess.Exit, output: String) {
        let root = Checkout.root
        let path = ProcessInfo.processInfo.environment["PATH"] ?? "/usr/bin:/bin"
        return try await CapturedRun.run(
            "/usr/bin/env", ["PATH=" + path, "python3", root + "/scripts/lib/model.py"] + arguments)
    }
}
