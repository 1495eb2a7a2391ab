import QuloudCore
import QuloudHolder
import QuloudOwner
import QuloudPresentation
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

/// However a store fails, its holder notices at its next access, and the owner within one liveness check of that.
@Suite(.virtualTime) struct StoreFailureTests {
    enum Way: CaseIterable { case emptied, reverted, unreadable, readOnly, missing }

    @Test(arguments: Way.allCases, [false, true]) func theOwnerKnowsWithinOneCheck(way: Way, isBucket: Bool)
        async throws
    {
        try await Home.with(holders: 0) { home in
            try await home.addHolder(isBucket: isBucket)
            try await home.backUp()
            let holder = home.holders[0]
            let saved = (index: holder.index.copy(), blobs: holder.blobs.copy())
            home.tree.write("/home/later", testBytes(100_000))
            try await home.backUp()
            try await home.perform(AuditRequest())
            try await home.lookAround()
            #expect(try await home.alarms() == [])
            try await home.time.sleep(for: .seconds(30))
            switch way {
            case .emptied: holder.blobs.empty()
            case .reverted: try await home.restart(holder: 0, index: saved.index, blobs: saved.blobs)
            case .unreadable: holder.blobs.setUnreadable(true)
            case .missing: holder.blobs.setAbsent(true)
            case .readOnly:
                holder.blobs.degrade()
                home.tree.write("/home/last", testBytes(1000, seed: 3))
                await #expect(throws: Failure.self) { try await home.backUp() }
            }
            if way != .reverted { _ = try? await holder.service.scrubAll() }
            try await home.lookAround()

            let findings = try await home.findings()
            let item = try await home.perform(StatusRequest()).owner?.recoverability?.item(ofSet: "home")
            #expect(!findings.contains { $0.name == .holderFull }, "\(findings)")
            guard way != .readOnly else {
                #expect(findings.contains { $0.name == .holderStoreFailed } && item?.isRestorable == true)
                return
            }
            #expect(findings.worst >= .attention && item?.isRestorable == false, "\(findings)")
            #expect(try await home.perform(IfLostRequest(IfLostRequest.thisMachine)).shortfall != nil)
            #expect(try await home.perform(AuditRequest()).loss != nil)
        }
    }

    @Test(arguments: [1, Int.max]) func archivedObjectsAreCalledThatAndDoNotCount(count: Int) async throws {
        try await Home.with(holders: 0) { home in
            try await home.addHolder(isBucket: true)
            try await home.backUp()
            try await home.perform(AuditRequest())
            try await home.time.sleep(for: .seconds(30))
            let holder = home.holders[0]
            holder.blobs.setArchived(try await holder.blobs.packs(after: nil, limit: count))
            _ = try? await holder.service.scrubAll()
            try await home.lookAround()
            #expect(holder.service.context.watch.archival != nil)
            #expect(try await home.alarms().contains { $0.name == .holderStoreFailed && $0.text.contains("archived") })
            #expect(try await home.perform(IfLostRequest(IfLostRequest.thisMachine)).shortfall != nil)

            holder.blobs.setArchived([])
            try await holder.service.context.lookAtArchivedPacks()
            try await home.lookAround()
            try await home.perform(AuditRequest())
            #expect(try await home.alarms() == [])
        }
    }

    @Test(arguments: [false, true]) func aBackupReplacesWhatARevertedHolderHasLost(isFoundBefore: Bool) async throws {
        try await Home.with { home in
            try await home.backUp()
            let saved = (index: home.holders[0].index.copy(), blobs: home.holders[0].blobs.copy())
            home.tree.write("/home/later", testBytes(100_000))
            try await home.backUp()
            try await home.perform(AuditRequest())
            try await home.time.sleep(for: .seconds(30))
            try await home.restart(holder: 0, index: saved.index, blobs: saved.blobs)
            if isFoundBefore {
                try await home.lookAround()
                #expect(try await home.perform(IfLostRequest(IfLostRequest.thisMachine)).shortfall != nil)
            }
            #expect(try await home.backUp().isProtected)
            home.loseMachine()
            try await home.perform(RecoverRequest())
            #expect(try await home.restored() == home.tree.files(below: "/"))
        }
    }

    @Test func givingARevertedHolderTheNewestHeadDoesNotHideItsLoss() async throws {
        try await Home.with { home in
            try await home.backUp()
            let saved = (index: home.holders[0].index.copy(), blobs: home.holders[0].blobs.copy())
            for seed: UInt64 in [1, 2] {
                home.tree.write("/home/later", testBytes(1000, seed: seed))
                try await home.backUp()
            }
            try await home.restart(holder: 0, index: saved.index, blobs: saved.blobs)
            let context = try await home.node().owner().context
            try await HeadKeeper(context).spread(try #require(try await context.catalog.head()))
            #expect(try await home.perform(IfLostRequest(IfLostRequest.thisMachine)).shortfall != nil)
        }
    }

    @Test func aBackupDoesNotCallAHolderWithAnUnusableStoreOffline() async throws {
        try await Home.with(holders: 2) { home in
            try await home.backUp()
            try await home.lookAround()
            home.holders[0].blobs.setAbsent(true)
            _ = try? await home.holders[0].service.scrubAll()
            try await home.lookAround()
            let message = try #require(try await home.backUp().shortfall?.message)
            #expect(message.contains("is unusable") && !message.contains("offline"), "\(message)")
        }
    }

    @Test func aBucketOnThisMachineDoesNotCountForItsLoss() async throws {
        try await Home.with(holders: 0) { home in
            try await home.addHolder(isBucket: true) { $0.profile.store.bucketMachine = Home.machine }
            try await home.backUp()
            try await home.lookAround()
            let item = try await home.perform(StatusRequest()).owner?.recoverability?.item(ofSet: "home")
            #expect(item?.isRestorable == true && item?.survivesMachineLoss == false)
            #expect(try await home.findings().contains { $0.name == .recoveryNeedsMachine })
            #expect(try await home.perform(IfLostRequest(IfLostRequest.thisMachine)).shortfall != nil)
        }
    }

    @Test func aNodeThatHasJustStartedClaimsNothing() async throws {
        try await Home.with { home in
            try await home.backUp()
            home.restart()
            #expect(try await home.findings().contains { $0.name == .notChecked })
            try await home.lookAround()
            #expect(try await !home.findings().contains { $0.name == .notChecked })
        }
    }
}
