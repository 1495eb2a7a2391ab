import QuloudCore
import QuloudOwner
import QuloudPresentation
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

/// What readers are told of content that a snapshot or its holders lack.
@Suite(.virtualTime) struct MissingContentTests {
    private func restoreAll(_ home: Home) async throws -> Failure? {
        var request = RestoreRequest(snapshot: "latest", paths: [], target: "/out", overwrite: true)
        request.all = true
        return try await home.perform(request).shortfall
    }

    @Test(arguments: ["/scr", "/home/scr"]) func aMistypedPathIsNoDamage(path: String) async throws {
        try await Home.with { home in
            try await home.backUp()
            home.tree.write("/src/file", testBytes(10))
            try await home.perform(BackupRequest(paths: ["/src", RawText(path)]))
            #expect(try await restoreAll(home) == nil)
            #expect(home.warnings.contains { $0.hasPrefix(path) && $0.contains("check the path") })
        }
    }

    @Test func aPathThatAnEarlierSnapshotHasIsMissed() async throws {
        try await Home.with { home in
            for name in ["/src/file", "/disk/file"] { home.tree.write(name, testBytes(10)) }
            try await home.perform(BackupRequest(paths: ["/src", "/disk"]))
            home.tree.remove("/disk")
            try await home.perform(BackupRequest(paths: ["/src", "/disk"]))
            #expect(try await restoreAll(home)?.kind == .partly)
        }
    }

    @Test func contentOnlyOnAReplacedHolderFailsTheCheckWithoutAdviceToStartIt() async throws {
        try await Home.with { home in
            home.tree.write("/home/film", testBytes(3_000_000))
            let check = ContentCheckRequest(snapshot: try await home.backUp().snapshot, path: "/home/film")
            try await home.perform(check)
            try await home.restart(holder: 0, index: InMemoryChunkIndex(), blobs: InMemoryBlobStore())
            _ = try await home.node().owner().giveUp([home.holders[0].keys.id])
            let failure = await #expect(throws: Failure.self) { try await home.perform(check) }
            #expect(failure?.message.hasPrefix("film: ") == true, "\(String(describing: failure))")
            #expect(failure?.hint?.contains("no current holder") == true, "\(String(describing: failure))")
        }
    }
}
