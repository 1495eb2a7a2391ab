import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

/// A restore that leaves something out says what the schedule still waits for, and restoring that ends the hold.
@Suite(.virtualTime) struct RestoreHoldTests {
    private let hold = RestoreHold(in: StateDirectory(InMemoryStateStore()))

    private func restore(_ paths: [RawText], overwrite: Bool, in home: Home) async throws {
        var node = try await home.node()
        node.restoreHold = hold
        let request = RestoreRequest(snapshot: "data", paths: paths, target: "/", overwrite: overwrite)
        _ = try await node.perform(request) { _ in }
    }

    @Test func restoringWhatIsLeftEndsTheHold() async throws {
        try await Home.with { home in
            for name in ["a", "b c", "d"] { home.tree.write("/data/\(name)", [1]) }
            home.sets = [BackupSet(name: "data", paths: ["/data"])]
            let snapshot = try await home.backUp("data").snapshot.prefix(12)
            try hold.hold(["data", "other"], after: .max)
            for name in ["a", "b c"] { home.tree.write("/data/\(name)", [2, 2]) }

            try await restore([], overwrite: false, in: home)
            let left = try #require(try hold.remainders()["data"] ?? nil)
            #expect(left.command == "quloud restore \(snapshot) /data/a '/data/b c' --to / --overwrite")

            for path: RawText in ["/data/d", "/data/a"] { try await restore([path], overwrite: true, in: home) }
            #expect(try hold.remainders()["data"]??.paths == ["/data/b c"])
            try await restore(["/data/b c"], overwrite: true, in: home)
            #expect(try hold.heldSets(among: []) == ["other"])
        }
    }

    @Test func replacedFilesNeverTakeTheLastSpace() {
        func lack(needed: Int64, replaced: Int64, free: Int64) -> String? {
            UndoRule.lackOfSpace(replacing: replaced, on: [.init(mount: "/mnt", neededBytes: needed, freeBytes: free)])
        }
        #expect(lack(needed: 50, replaced: 50, free: 100) == nil)
        #expect(lack(needed: 51, replaced: 51, free: 100) != nil)
        #expect(lack(needed: 99, replaced: 2, free: 100) != nil)
        #expect(lack(needed: 200, replaced: 0, free: 100) == nil)
    }
}
