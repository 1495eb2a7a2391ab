import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

extension SystemTests {
    /// What progress says is done, is done, and the total is what there is.
    @Suite struct ProgressTests {
        /// All that a backup tells.
        private func told(_ owner: TestOwner) async throws -> [BackupProgress] {
            let told = Shared<[BackupProgress]>([])
            let observer: Observer = { activity in
                if case .backup(let progress) = activity { told.withLock { $0.append(progress) } }
            }
            _ = try await Backup(owner.context, tree: owner.tree, observer: observer).run(
                BackupTask([InMemoryTree.path("/home")]))
            return told.value
        }

        @Test func allIsDoneInTheEndAndNothingBeforeItsReceiptsCame() async throws {
            try await World.with(holders: 2) { world, _ in
                let owner = try world.owner { $0.quorum = 2 }
                owner.tree.fillHome()
                let first = try await told(owner)
                let end = try #require(first.last)
                #expect(end.securedBytes == end.bytes && end.totalBytes == end.bytes && end.isCounted && end.bytes > 0)
                for (one, next) in zip(first, first.dropFirst()) { #expect(one.securedBytes <= next.securedBytes) }
                for one in first where one.securedBytes > 0 { #expect(one.replicasConfirmed >= 2) }

                // Known chunks, and unchanged files, are done at once.
                owner.pass(.seconds(10))
                owner.tree.write("/home/another copy", testBytes(2_500_000, seed: 101))
                let second = try #require(try await told(owner).last)
                #expect(
                    second.securedBytes == second.bytes && second.totalBytes == second.bytes && second.bytes > end.bytes
                )
            }
        }

        @Test func countingAheadFindsWhatTheWalkWillRead() async throws {
            try await World.with(holders: 0) { world, _ in
                let owner = try world.owner()
                let tree = owner.tree
                tree.write("/home/a", testBytes(1000, seed: 1))
                tree.write("/home/in/b", testBytes(200, seed: 2))
                tree.link("/home/in/again", to: "/home/a")
                tree.link("/home/once more", to: "/home/a")
                tree.write("/home/cache/c", testBytes(30_000, seed: 3))
                tree.write("/home/in/one.tmp", testBytes(40_000, seed: 3))
                tree.write("/home/own/catalog", testBytes(50_000, seed: 3))
                var task = BackupTask(["/home", "/home/in", "/home/a"].map { InMemoryTree.path($0) })
                task.own = [InMemoryTree.path("/home/own")]
                let survey = try await BackupSurvey(tree: tree).run(task)
                let progress = ProgressMeter(BackupProgress(), time: world.time) { _ in }
                let rules = ExcludeRules(["cache/", "*.tmp"].map { ExcludePattern(Array($0.utf8)) })
                let look = LookAhead(
                    tree: tree, survey: survey, exceptions: TreeWalk.Exceptions(rules: rules, own: survey.own),
                    oneFileSystem: false)
                let count = CountAhead(look: look, time: world.time, progress: progress, mayLook: { true })
                let counted = Shared<Int64>(0)
                try await count.during(true) {
                    while !progress.value.isCounted { try await world.time.sleep(for: .milliseconds(10)) }
                    counted.withLock { $0 = progress.value.countedBytes }
                }
                #expect(counted.value == 1200)
                // In the end it is what the walk found: nothing here.
                #expect(progress.value.totalBytes == 0 && progress.value.isCounted)
            }
        }

        /// Nothing is looked at while the walk has enough to do.
        @Test func countingAheadWaitsForTheWalkToWait() async throws {
            try await World.with(holders: 0) { world, _ in
                let owner = try world.owner()
                owner.tree.write("/home/a", testBytes(1000, seed: 1))
                let survey = try await BackupSurvey(tree: owner.tree).run(BackupTask([InMemoryTree.path("/home")]))
                let progress = ProgressMeter(BackupProgress(), time: world.time) { _ in }
                let look = LookAhead(
                    tree: owner.tree, survey: survey, exceptions: TreeWalk.Exceptions(), oneFileSystem: false)
                let count = CountAhead(look: look, time: world.time, progress: progress, mayLook: { false })
                try await count.during(true) {
                    try await world.time.sleep(for: .seconds(2))
                    #expect(progress.value.countedBytes == 0 && !progress.value.isCounted)
                }
            }
        }

        @Test func aSelectionIsCountedAsItsManifestIsRead() async throws {
            try await World.with(holders: 1) { world, _ in
                let owner = try world.owner { $0.quorum = 1 }
                owner.tree.fillHome()
                let snapshot = try await owner.backup().snapshot
                let select = try #require(TreePath(Array("home/medium".utf8)))
                let done = try await Restore(
                    owner.context, target: InMemoryTree().restoring(into: "/out"), observer: { _ in }
                ).run(snapshot, select: [select])
                #expect(done.totalFiles == 20 && done.files == 20 && done.isCounted)
                #expect(done.totalBytes == done.bytes && done.bytes > 400_000)
            }
        }
    }
}
