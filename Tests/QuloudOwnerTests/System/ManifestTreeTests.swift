import QuloudCore
import QuloudOwner
import QuloudTestKit
import Testing

extension SystemTests {
    @Suite struct ManifestTreeTests {
        /// Some hundred parts.
        private func withTree(_ body: (World, TestOwner, Snapshot) async throws -> Void) async throws {
            try await World.with(holders: 1) { world, _ in
                let owner = try world.owner {
                    ($0.quorum, $0.guardFor) = (1, .zero)
                    $0.manifestSizes = ChunkSizes(least: 128, average: 256, most: 1024)
                }
                for number in 1000..<1600 { owner.tree.write("/home/\(number)", Array("file \(number)".utf8)) }
                let snapshot = try await owner.backup().snapshot
                try #require(try await ManifestReader(owner.context).root(of: snapshot).nodes.count > 0)
                try await body(world, owner, snapshot)
            }
        }

        @Test func aChangeUploadsOnePathThroughTheTree() async throws {
            try await withTree { _, owner, first in
                owner.tree.write("/home/1300", [1])
                let second = try await owner.backup().snapshot
                let reader = ManifestReader(owner.context)
                let old = Set(try await reader.root(of: first).chunks)
                #expect(try await reader.root(of: second).chunks.count { !old.contains($0) } < old.count / 10)
                #expect(try await owner.restore(second) == owner.original)
            }
        }

        @Test func innerNodesOutliveAPruneAndComeBackInARecovery() async throws {
            try await withTree { world, owner, snapshot in
                let nodes = try await ManifestReader(owner.context).root(of: snapshot).nodes.map(\.id)
                _ = try await owner.prune()
                _ = try await owner.release()
                let fresh = try world.owner { $0.quorum = 1 }
                #expect(try await fresh.recover().missingChunks == 0)
                for one in [owner, fresh] {
                    #expect(try await one.catalog.replicas(of: nodes).count == nodes.count)
                    #expect(try await RestoreSurvey(one.context).census(of: snapshot).isExact)
                }
                #expect(try await fresh.restore(snapshot) == owner.original)
            }
        }

        @Test func aLostInnerNodeShowsInTheStoredCensus() async throws {
            try await withTree { _, owner, snapshot in
                func isWhole() async throws -> Bool {
                    try await RestoreSurvey(owner.context).census(of: snapshot).manifest.keys.allSatisfy(\.isRestorable)
                }
                #expect(try await isWhole())
                let node = try await ManifestReader(owner.context).root(of: snapshot).nodes[0].id
                let replica = try #require(try await owner.catalog.replicas(of: [node])[node]?.first)
                try await owner.catalog.apply([ReplicaChange(replica, .lose(.admitted, at: owner.time.now))])
                #expect(try await !isWhole())
            }
        }
    }
}
