import QuloudFixtures
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore

extension SystemTests {
    @Suite struct NamedPathTests {
        @Test(arguments: ["pattern", "cache", "unlistable", "leftover"])
        func aNamedPathIsSavedWhereverTheWalkStops(obstacle: String) async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                let stop = obstacle == "leftover" ? ".quloud-restore-0123456789abcdef" : "stop"
                let saved = ["a", "\(stop)/deep/results/b", "\(stop)/file", "z"].map { "home/\($0)" }
                for path in saved + ["home/\(stop)/other", "home/\(stop)/deep/other"] {
                    owner.tree.write("/\(path)", [1])
                }
                let tag = "home/stop/CACHEDIR.TAG"
                if obstacle == "cache" {
                    owner.tree.write("/\(tag)", Array("Signature: 8a477f597d28d172789f06886806bc55".utf8))
                }
                if obstacle == "unlistable" { owner.tree.deny("/home/stop") }
                let result = try await owner.backup(["/home", "/home/\(stop)/deep/results", "/home/\(stop)/file"]) {
                    $0.leavesOut.caches = true
                    $0.excludes = obstacle == "pattern" ? [ExcludePattern(Array("stop/".utf8))] : []
                }
                let files = try await owner.restore(result.snapshot).filter { $0.value.kind == .file }
                #expect(Set(files.keys).subtracting([tag]) == Set(saved), "named-path-skipped")
                #expect(result.progress.problems == (obstacle == "unlistable" ? 1 : 0))
            }
        }

        @Test func aNamedPathThatGoesAwayDuringTheWalkIsReported() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                let tree = owner.tree
                tree.write("/home/a", [1])
                tree.write("/home/b/named", [1])
                tree.beforeRead { [unowned tree] _, _ in tree.remove("/home/b/named") }
                #expect(try await owner.backup(["/home", "/home/b/named"]).progress.problems == 1)
                #expect(owner.notes.value.map(\.subject) == ["/home/b/named"])
            }
        }

        @Test func onlyWhatARestoreLeftIsTakenForALeftover() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                var unfinished = InMemoryTree.plain
                unfinished.mode = RestoreLeftover.unfinishedMode
                let users = [".quloud-part-list", ".quloud-part-two/a", ".quloud-restore-notes/b"].map { "home/\($0)" }
                for path in users { owner.tree.write("/\(path)", [1]) }
                owner.tree.write("/home/.quloud-part-film", [1], unfinished)
                owner.tree.write("/home/.quloud-restore-0123456789abcdef", [1])
                let restored = try await owner.restore(try await owner.backup().snapshot)
                #expect(restored.filter { $0.value.kind == .file }.keys.sorted() == users)
            }
        }

        @Test func aFileInOwnDataIsRefusedThroughABindMount() async throws {
            try await World.with(holders: 0) { world, _ in
                let owner = try world.owner()
                owner.tree.write("/var/own/key", [1])
                owner.tree.makeDirectory("/home")
                owner.tree.link("/home/bind", to: "/var/own")
                owner.tree.write("/home/bind/key", [1])
                await #expect(throws: BackupError.ownData(Array("/home/bind/key".utf8))) {
                    _ = try await owner.backup(["/home/bind/key"]) { $0.own = [Array("/var/own".utf8)] }
                }
            }
        }
    }
}
