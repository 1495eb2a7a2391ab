import QuloudCore
import QuloudOwner
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

/// More pieces leave time to convert old data, before the schedule gives it more replicas instead.
@Suite(.virtualTime) struct ConversionGraceTests {
    @Test(arguments: [false, true]) func oldDataIsRaisedAfterAnHourUnlessItIsBeingConverted(converts: Bool) async throws
    {
        try await Home.with { home in
            let snapshot = try await home.backUp().snapshot
            let old = try await home.node().owner()
            var settings = old.context.settings
            settings.pieces = PieceCounts("4 of 8")
            let owner = old.reconfigured(settings, tree: old.tree, folders: old.folders, plan: old.plan)
            let root = try await SnapshotChoice.making(snapshot, of: owner).snapshot.manifest.id
            func wanted() async throws -> Int? {
                try await owner.raiseRedundancy(isRoutine: true)
                return try await home.catalog.chunks([root])[root]?.quorum
            }
            #expect(try await wanted() == 1)
            if converts { try await owner.context.vaults.rotate(KeyRing.usual, takingEarlier: true) }
            home.time.live(.seconds(3601))
            #expect(try await wanted() == (converts ? 1 : 5))
        }
    }
}
