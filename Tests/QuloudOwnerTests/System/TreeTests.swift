import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

extension SystemTests {
    /// The snapshot holds what the file system says, entry by entry.
    @Suite struct TreeTests {
        private func with(
            _ edit: @escaping (inout OwnerSettings) -> Void = { _ in }, _ body: (TestOwner) async throws -> Void
        ) async throws {
            try await World.with(holders: 3) { world, _ in try await body(try world.owner(edit: edit)) }
        }

        private func pattern(_ text: String) -> ExcludePattern { ExcludePattern(Array(text.utf8)) }

        @Test func aReusedInodeIsAFileOfItsOwn() async throws {
            try await with { owner in
                let tree = owner.tree
                tree.write("/home/a1", testBytes(3000, seed: 1))
                tree.link("/home/a2", to: "/home/a1")
                tree.write("/home/m", [1])
                tree.makeDirectory("/home/z")
                tree.beforeRead { [unowned tree] path, _ in
                    guard path == "/home/m" else { return }
                    tree.remove("/home/a2")
                    tree.write("/home/z/x1", testBytes(3000, seed: 2), reusingInodeOf: "/home/a1")
                    tree.link("/home/z/x2", to: "/home/z/x1")
                }
                let restored = try await owner.restore(try await owner.backup().snapshot)
                #expect(restored["home/a1"]?.content == testBytes(3000, seed: 1), "reused-inode")
                #expect(restored["home/a2"]?.linkedTo == "home/a1")
                #expect(restored["home/z/x1"]?.content == testBytes(3000, seed: 2), "reused-inode")
                #expect(restored["home/z/x2"]?.linkedTo == "home/z/x1")
            }
        }

        @Test func anEntryThatCannotBeLookedAtIsReportedAndItsSiblingsAreSaved() async throws {
            try await with { owner in
                for name in ["a", "bad", "c"] { owner.tree.write("/home/d/\(name)", [1, 2]) }
                owner.tree.breakEntry("/home/d/bad")
                owner.tree.write("/home/d/gone", [3])
                owner.tree.breakEntry("/home/d/gone", TreeError(.vanished, "look: no such entry"))
                let result = try await owner.backup()
                #expect(result.progress.problems == 2)
                let restored = try await owner.restore(result.snapshot)
                #expect(restored.keys.sorted() == ["home", "home/d", "home/d/a", "home/d/c"])
                #expect(owner.notes.value.map(\.subject).sorted() == ["/home/d/bad", "/home/d/gone"])
            }
        }

        @Test func aFileThatIsMadeAnewWhileItIsLookedAtIsFound() async throws {
            let tree = InMemoryTree()
            tree.makeDirectory("/d")
            tree.afterLook { [weak tree] _ in tree?.write("/d/journal", [1]) }
            let found = try await tree.steadyEntries([Array("gone".utf8), Array("journal".utf8)], in: Array("/d".utf8))
            let gone = #expect(throws: TreeError.self) { try found[0].get() }
            #expect(gone?.kind == .vanished)
            #expect(try found[1].get().stamp.size == 1)
        }

        @Test(arguments: [true, false]) func whatIsLeftOutIsNotTouched(tellsKinds: Bool) async throws {
            try await with { owner in
                if !tellsKinds { owner.tree.hideKinds() }
                for path in ["keep", "a.tmp", "dead/x", "cache/y", "sub/cache", "sub/keep.tmp"] {
                    owner.tree.write("/home/\(path)", [1])
                }
                owner.tree.breakEntry("/home/dead")
                let result = try await owner.backup {
                    $0.excludes = ["*.tmp", "/dead", "cache/", "!/sub/keep.tmp", "/home/dead2", "nothing/"].map(pattern)
                }
                #expect(result.progress.problems == 0 && result.progress.excluded == 3)
                #expect(result.idleExcludes == ["/home/dead2", "nothing/"].map { Array($0.utf8) })
                #expect(!owner.tree.touched.contains("/home/dead") && !owner.tree.touched.contains("/home/a.tmp"))
                #expect(!owner.tree.touched.contains("/home/cache/y"))
                #expect(owner.tree.touched.contains("/home/cache") == !tellsKinds)
                let restored = try await owner.restore(result.snapshot)
                #expect(
                    restored.keys.sorted() == ["home", "home/keep", "home/sub", "home/sub/cache", "home/sub/keep.tmp"])
            }
        }

        @Test func aPatternThatLeavesOutWhatIsNamedIsAnError() async throws {
            try await with { owner in
                owner.tree.write("/home/a", [1])
                await #expect(throws: BackupError.excluded(Array("/home".utf8), by: Array("ho*/".utf8))) {
                    _ = try await owner.backup { $0.excludes = [pattern("ho*/")] }
                }
            }
        }

        @Test func everyNamedRootIsBackedUpOnWhateverFileSystemItIs() async throws {
            try await with {
                $0.oneFileSystem = true
            } _: { owner in
                for path in ["a", "mnt/b", "mnt/deep/c", "other/d", "other/in/e", "zz"] {
                    owner.tree.write("/home/\(path)", [1])
                }
                owner.tree.mount("/home/mnt", device: 2)
                owner.tree.mount("/home/other", device: 3)
                let result = try await owner.backup(["/home", "/home/mnt", "/home/other/in"])
                let restored = try await owner.restore(result.snapshot)
                #expect(
                    restored.keys.sorted() == [
                        "home", "home/a", "home/mnt", "home/mnt/b", "home/mnt/deep", "home/mnt/deep/c", "home/other",
                        "home/other/in", "home/other/in/e", "home/zz",
                    ])
            }
        }

        @Test func aMissingRootDoesNotStopTheOthers() async throws {
            try await with { owner in
                owner.tree.write("/home/a", [1])
                let result = try await owner.backup(["/gone", "/home"]) {
                    $0.unreadable = [RootUnreadable(path: Array("/lost".utf8), error: TreeError(.denied, "look"))]
                }
                #expect(result.progress.problems == 2)
                #expect(owner.notes.value.map(\.subject).sorted() == ["/gone", "/lost"])
                #expect(try await owner.restore(result.snapshot).keys.sorted() == ["home", "home/a"])
                await #expect(throws: RootUnreadable.self) { _ = try await owner.backup(["/gone"]) }
            }
        }

        @Test(arguments: [1000, 300_000]) func contentAndAttributesBelongTogether(size: Int) async throws {
            try await with { owner in
                let tree = owner.tree
                var late = InMemoryTree.plain
                late.mode = 0o600
                late.modifiedSeconds += 1000
                let attributes = late
                tree.write("/home/f", testBytes(size, seed: 1))
                tree.afterLook { [unowned tree] folder in
                    guard folder == "/home" else { return }
                    tree.write("/home/f", testBytes(size, seed: 2), attributes)
                }
                // The search for databases would be the first to look.
                let result = try await owner.backup { $0.copiesDatabases = false }
                let restored = try await owner.restore(result.snapshot)
                #expect(restored["home/f"]?.content == testBytes(size, seed: 2))
                #expect(restored["home/f"]?.attributes == attributes, "of another moment than the content")
                #expect(result.progress.problems == 0)
            }
        }

        @Test func whatLeavesSizeAndTimesAloneIsReadByForce() async throws {
            try await with { owner in
                owner.tree.write("/home/f", testBytes(2000, seed: 1))
                _ = try await owner.backup()
                owner.tree.tamper("/home/f", testBytes(2000, seed: 2))
                #expect(try await owner.backup().progress.unchangedFiles == 1)
                let result = try await owner.backup { $0.forcesReading = true }
                #expect(result.progress.unchangedFiles == 0)
                #expect(try await owner.restore(result.snapshot)["home/f"]?.content == testBytes(2000, seed: 2))
            }
        }

        @Test func anotherNumberOfTheDeviceChangesNothing() async throws {
            try await with { owner in
                owner.tree.write("/home/f", testBytes(2000, seed: 1))
                _ = try await owner.backup()
                owner.tree.mount("/home", device: 77)
                let result = try await owner.backup()
                #expect(result.progress.unchangedFiles == 1 && result.progress.readBytes == 0)
            }
        }

        @Test func filesAreReadToTheirEndWhateverSizeIsStated() async throws {
            try await with { owner in
                owner.tree.write("/home/proc", testBytes(500))
                owner.tree.write("/home/long proc", testBytes(300_000))
                owner.tree.write("/home/sys", testBytes(5))
                owner.tree.write("/home/empty", [])
                for name in ["proc", "long proc"] { owner.tree.stateSize(0, of: "/home/\(name)") }
                owner.tree.stateSize(4096, of: "/home/sys")
                for _ in 0..<2 {
                    let result = try await owner.backup()
                    #expect(result.progress.problems == 0)
                    let restored = try await owner.restore(result.snapshot)
                    #expect(restored["home/proc"]?.content == testBytes(500))
                    #expect(restored["home/long proc"]?.content == testBytes(300_000))
                    #expect(restored["home/sys"]?.content == testBytes(5))
                    #expect(restored["home/empty"]?.content == [])
                    owner.tree.tamper("/home/empty", [])
                }
            }
        }

        @Test func ownDataIsLeftOutByWhateverPathItIsReached() async throws {
            try await with { owner in
                owner.tree.write("/var/own/key", [1])
                owner.tree.write("/home/a", [1])
                owner.tree.link("/home/bind", to: "/var/own")
                owner.tree.write("/home/bind/key", [1])
                let own = [Array("/var/own".utf8)]
                let result = try await owner.backup(["/home", "/var"]) { $0.own = own }
                #expect(try await owner.restore(result.snapshot).keys.sorted() == ["home", "home/a", "var"])
                for named in ["/var/own", "/home/bind", "/var/own/key"] {
                    await #expect(throws: BackupError.ownData(Array(named.utf8))) {
                        _ = try await owner.backup([named]) { $0.own = own }
                    }
                }
            }
        }

        @Test func ownDataOnAHungDiskIsLeftOutWithoutLookingAtIt() async throws {
            try await with { owner in
                owner.tree.write("/var/own/key", [1])
                owner.tree.write("/home/a", [1])
                owner.tree.link("/home/bind", to: "/var/own")
                let own = [Array("/var/own".utf8)]
                let result = try await owner.backup(["/home", "/var"]) { ($0.own, $0.ownStalled) = (own, own) }
                let saved = try await owner.restore(result.snapshot).keys
                #expect(!saved.contains("var/own"))
                #expect(saved.contains("home/bind"), "only a look would have shown that it is the same folder")
            }
        }

        @Test func aPathIsFoundAsItWasTyped() async throws {
            try await with { owner in
                owner.tree.write("/home/docs/a", [1])
                let snapshot = try await owner.backup().snapshot
                let paths = ["/home/docs/a", "docs//a", "/", "/home/docs/b", "."].map {
                    SnapshotPath(Array($0.utf8), from: Array("/home".utf8), resolved: nil)
                }
                let found = try await SnapshotBrowser(owner.context).find(paths, in: snapshot)
                #expect(found.map { $0?.description } == ["home/docs/a", "home/docs/a", "", nil, "home"])
            }
        }
    }
}
