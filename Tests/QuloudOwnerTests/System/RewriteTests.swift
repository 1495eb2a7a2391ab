import QuloudCore
import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudOwner

extension SystemTests {
    @Suite struct RewriteTests {
        private let secret = testBytes(2000, seed: 9)

        private func remove(_ pattern: String, from owner: TestOwner) async throws {
            let context = owner.context
            let survey = try await RewriteSurvey(
                context, patterns: [ExcludePattern(Array(pattern.utf8))], in: try await context.catalog.allSnapshots())
            let rewrite = Rewrite(context, tree: owner.tree, after: survey)
            try await rewrite.forgetCached()
            for finding in survey.findings where finding.isAffected {
                try await rewrite.run(
                    finding, keeping: try await rewrite.roots(of: finding.snapshot), with: context.settings)
            }
        }

        /// In any chunk that a snapshot needs, whichever part of it.
        private func hasSecret(_ owner: TestOwner) async throws -> Bool {
            let (reader, plain) = (ManifestReader(owner.context), PlainChunks(owner.context, tree: owner.tree))
            for snapshot in try await owner.context.catalog.allSnapshots() {
                for part in try await reader.root(of: snapshot).parts {
                    for segment in try await reader.records(in: part).flatMap(\.segments)
                    where try await plain.open(segment.chunk).firstRange(of: secret) != nil { return true }
                }
            }
            return false
        }

        @Test(arguments: [false, true])
        func noByteOfARemovedFileStaysBesideItsNeighbours(isItsSnapshotForgotten: Bool) async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                for (seed, name) in ["a", "z"].enumerated() {
                    owner.tree.write("/home/\(name)", testBytes(1000, seed: UInt64(seed)))
                }
                owner.tree.write("/home/secret", secret)
                let first = try await owner.backup().snapshot
                owner.tree.remove("/home/secret")
                let second = try await owner.backup().snapshot
                if isItsSnapshotForgotten { _ = try await HistoryWriter(owner.context).write(.forget([first.id])) }
                #expect(try await hasSecret(owner))
                try await remove("secret", from: owner)
                let third = try await owner.backup().snapshot
                #expect(try await !hasSecret(owner))
                let all = try await owner.context.catalog.allSnapshots()
                #expect(all.map(\.id) == (isItsSnapshotForgotten ? [] : [first.id]) + [second.id, third.id])
                #expect(all.allSatisfy { $0.files == 2 })
                #expect(try await owner.restore(all[all.count - 2]) == owner.original)
                #expect(try await owner.audit().lost.isEmpty)
            }
        }

        @Test func anotherNameOfARemovedFileKeepsTheContent() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.write("/home/first", secret)
                owner.tree.link("/home/second", to: "/home/first")
                _ = try await owner.backup()
                try await remove("first", from: owner)
                let snapshot = try #require(try await owner.context.catalog.allSnapshots().first)
                let path = try #require(snapshot.roots.first?.appending(Array("second".utf8)))
                #expect(try await SnapshotBrowser(owner.context).read(path, in: snapshot, at: 0, count: 9000) == secret)
            }
        }
    }
}
