import QuloudCore
import QuloudPresentation
import QuloudRuntime
import QuloudSharing
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudOwner
@testable import QuloudServices

/// A set chooses its destinations.
@Suite(.virtualTime) struct SetReachTests {
    private func isRestored(_ set: String, _ folder: String, _ home: Home) async throws -> Bool {
        let files = try await home.restored("\(set)@latest")
        return !files.isEmpty && files.allSatisfy { $0.value == home.tree.content(of: $0.key) }
            && files.count == home.tree.files(below: folder).count
    }

    @Test(arguments: [false, true]) func aDiskOnlySetSendsNoContentElsewhereAndIsGreen(inPieces: Bool) async throws {
        try await ChoosingHome.with { choosing, home in
            home.settings.pieces = inPieces ? PieceCounts(needed: 1, total: 2) : nil
            try await choosing.restart()
            let report = try await home.backUp("films")
            #expect(report.shortfall == nil && report.stores?.map(\.name) == ["usb"])
            try await home.backUp("docs")
            try await choosing.upkeep()
            let films = try await choosing.chunks(below: "/films")
            #expect(try await choosing.atMembers(films) == 0)
            #expect(try await choosing.copies(of: films, at: "attic") == 0)
            #expect(try await choosing.copies(of: films, at: "usb") == films.count)
            let status = try #require(try await home.perform(StatusRequest()).owner)
            #expect(status.chunksBelowQuorum == 0 && status.pending == 0 && status.sets[0].to == ["usb"])
            #expect(status.stores?.allSatisfy { $0.isCurrent && $0.lackingChunks == 0 } == true)
            #expect(status.recoverability?.items.allSatisfy(\.isProtected) == true)
            #expect(try await home.alarms() == [])
            let lost = try await home.perform(IfLostRequest("usb")).backups
            #expect(lost.map(\.lostFiles) == [3, 0])
        }
    }

    @Test func aConversionAsksNoRoomOfTheMembersForADiskOnlySet() async throws {
        try await ChoosingHome.with { choosing, home in
            home.settings.pieces = PieceCounts(needed: 1, total: 2)
            try await choosing.restart()
            try await home.backUp("films")
            let report = try await home.perform(ConversionRequest())
            #expect(report.chunks == 0 && report.newBytes == 0)
        }
    }

    @Test func aMembersOnlySetStaysOffTheDisks() async throws {
        try await ChoosingHome.with { choosing, home in
            try await choosing.edit("docs") { $0.reach = choosing.reach("@members") }
            #expect(try await home.backUp("docs").shortfall == nil)
            try await choosing.upkeep()
            let docs = try await choosing.chunks(below: "/docs")
            #expect(try await choosing.atMembers(docs) == 2 * docs.count)
            #expect(try await choosing.copies(of: docs, at: "usb") == 0)
            #expect(try await choosing.owner.currentStores().count == 2)
        }
    }

    @Test func aFileInBothSetsReachesTheMembersWithoutItsNeighbours() async throws {
        try await ChoosingHome.with { choosing, home in
            home.tree.write("/films/other", testBytes(50_000, seed: 30))
            try await choosing.edit("docs") { $0.paths += ["/films/long", "/films/poster"] }
            try await home.backUp("films")
            #expect(try await home.backUp("docs").isProtected)
            let shared = try await choosing.chunks(below: "/films/long")
            #expect(try await choosing.atMembers(shared) == 2 * shared.count)
            try await choosing.upkeep()
            for path in ["/films/notes", "/films/other"] {
                #expect(try await choosing.atMembers(choosing.chunks(below: path)) == 0, "\(path)")
            }
            for name in ["usb", "attic"] { try await choosing.plug(name, false) }
            #expect(try await home.restored("docs@latest")["/films/poster"] == home.tree.content(of: "/films/poster"))
        }
    }

    @Test func wideningOneSetTakesNoSmallFileOfAnotherAlong() async throws {
        try await ChoosingHome.with { choosing, home in
            try await choosing.edit("docs") {
                ($0.paths, $0.reach) = (["/docs", "/films/poster"], choosing.reach("usb"))
            }
            for set in ["films", "docs", "films", "docs"] { try await home.backUp(set) }
            try await choosing.edit("docs") { $0.reach = .everywhere }
            try await choosing.upkeep()
            #expect(try await choosing.item("docs").isProtected)
            #expect(try await choosing.atMembers(choosing.chunks(below: "/films/notes")) == 0)
        }
    }

    @Test func anUnchangedDiskOnlySetIsNotReadAgain() async throws {
        try await ChoosingHome.with { _, home in
            try await home.backUp("films")
            #expect(try await home.backUp("films").readBytes == 0)
        }
    }

    @Test func wideningMarksTheHistoryAndFillsIt() async throws {
        try await ChoosingHome.with { choosing, home in
            let old = try await home.backUp("films").snapshot
            let content = home.tree.content(of: "/films/long")
            home.tree.write("/films/long", testBytes(100_000, seed: 40))
            try await home.backUp("films")
            try await choosing.edit("films") { $0.reach = choosing.reach("usb", "@members") }
            #expect(try await home.perform(FollowSetsRequest()) == 2)
            #expect(try await !choosing.item("films").isProtected)
            try await choosing.upkeep()
            #expect(try await choosing.item("films").isProtected)
            #expect(try await choosing.copies(of: choosing.chunks(below: "/films"), at: "attic") == 0)
            try await choosing.plug("usb", false)
            #expect(try await home.restored(old)["/films/long"] == content)
        }
    }

    @Test func narrowingKeepsOldReplicasUntilTheirSnapshotsArePruned() async throws {
        try await ChoosingHome.with { choosing, home in
            let old = try await home.backUp("docs").snapshot
            let docs = try await choosing.chunks(below: "/docs")
            try await choosing.edit("docs") { $0.reach = choosing.reach("usb") }
            home.tree.write("/docs/new", testBytes(50_000, seed: 41))
            try await home.backUp("docs")
            try await choosing.upkeep()
            try await home.perform(PruneRequest())
            #expect(try await choosing.atMembers(choosing.chunks(below: "/docs/new")) == 0)
            home.time.pass(Home.day * 150)
            #expect(try await choosing.owner.renewLeases() >= 2 * docs.count)
            #expect(try await choosing.atMembers(docs) == 2 * docs.count)
            try await home.perform(ForgetRequest(snapshots: [old]))
            // The disk may be lost while it is away.
            try await choosing.plug("usb", false)
            try await home.perform(PruneRequest())
            #expect(try await choosing.atMembers(docs) == 2 * docs.count)
            try await choosing.plug("usb", true)
            try await choosing.upkeep()
            try await home.perform(PruneRequest())
            try await choosing.upkeep()
            #expect(try await choosing.atMembers(docs) == 0)
            #expect(try await choosing.copies(of: docs, at: "attic") == 0)
            #expect(try await home.catalog.pendingReleases().isEmpty)
            #expect(try await isRestored("docs", "/docs", home))
        }
    }

    @Test func aFriendWhoJoinsLaterGetsNoHistoryOfANarrowedSet() async throws {
        try await ChoosingHome.with(holders: 0) { choosing, home in
            try await choosing.edit("films") { $0.reach = .everywhere }
            try await home.backUp("films")
            try await choosing.edit("films") { $0.reach = choosing.reach("usb") }
            try await home.addHolder()
            try await home.backUp("docs")
            try await choosing.upkeep()
            try await home.perform(PruneRequest())
            let films = try await choosing.chunks(below: "/films")
            #expect(try await choosing.atMembers(choosing.chunks(below: "/docs")) > 0)
            #expect(try await choosing.atMembers(films) == 0)
            #expect(try await choosing.copies(of: films, at: "attic") == films.count)
        }
    }

    @Test func aWideningThatIsTakenBackUploadsNothingMore() async throws {
        try await ChoosingHome.with { choosing, home in
            try await home.backUp("films")
            try await choosing.edit("films") { $0.reach = choosing.reach("usb", "@members") }
            try await home.perform(FollowSetsRequest())
            try await choosing.edit("films") { $0.reach = choosing.reach("usb") }
            try await choosing.upkeep()
            #expect(try await choosing.atMembers(choosing.chunks(below: "/films")) == 0)
            #expect(try await home.alarms() == [])
        }
    }

    @Test func aRemovedSetIsNotUploadedAndIsNotPruned() async throws {
        try await ChoosingHome.with { choosing, home in
            try await home.backUp("films")
            home.sets.removeFirst()
            try await choosing.restart()
            try await home.backUp("docs")
            try await home.perform(PruneRequest())
            try await choosing.upkeep()
            #expect(try await choosing.atMembers(choosing.chunks(below: "/films")) == 0)
            #expect(try await isRestored("films", "/films", home))
        }
    }

    @Test func theAlarmAboutALostSetSaysHowToDoWithoutIt() async throws {
        try await ChoosingHome.with { choosing, home in
            try await home.backUp("films")
            var report = try await home.perform(StatusRequest())
            var films = try await choosing.item("films")
            (films.survivesMachineLoss, films.lostBytes) = (false, 1)
            report.owner?.recoverability?.items = [films]
            let finding = report.examined(.current).findings.first { $0.name == .notRestorable }
            #expect(finding?.hint.contains("forget its snapshots") == true)
        }
    }

    @Test func aRecoveryLearnsTheReachWithoutSettings() async throws {
        try await ChoosingHome.with { choosing, home in
            try await choosing.edit("docs") { $0.paths.append("/films/long") }
            for set in ["docs", "films"] { try await home.backUp(set) }
            let (notes, shared) = (
                try await choosing.chunks(below: "/films/notes"), try await choosing.chunks(below: "/films/long")
            )
            home.loseMachine()
            home.sets = []
            try await choosing.restart()
            #expect(try await home.perform(RecoverRequest()).missingChunks == 0)
            try await choosing.upkeep()
            #expect(try await choosing.atMembers(notes) == 0)
            #expect(try await home.catalog.chunks(shared).values.allSatisfy { $0.reach == .everywhere })
        }
    }

    @Test func aRecoveryWithoutTheDiskCallsItsSetNeitherLostNorGreen() async throws {
        try await ChoosingHome.with { choosing, home in
            for set in ["docs", "films"] { try await home.backUp(set) }
            choosing.places["usb"]?.setPlugged(false)
            home.loseMachine()
            try await choosing.restart()
            #expect(try await home.perform(RecoverRequest()).snapshots == 2)
            let (films, alarms) = (try await choosing.item("films"), try await home.alarms())
            #expect(films.isUnchecked == true && !films.isRestorable && films.lostBytes == 0)
            #expect(alarms.contains { $0.name == .chunksUnchecked && $0.text.contains("films is on usb") }, "\(alarms)")
            #expect(!alarms.contains { $0.severity == .loss })
            #expect(try await isRestored("docs", "/docs", home))
            let refusal = await #expect(throws: Failure.self) { try await home.restored("films@latest") }
            #expect(refusal?.message.contains("only on usb") == true)
        }
    }

    @Test func aRecoveryDoesNotWaitForMoreMembersToBringADisksSet() async throws {
        try await ChoosingHome.with { choosing, home in
            for set in ["docs", "films"] { try await home.backUp(set) }
            choosing.places["usb"]?.setPlugged(false)
            home.loseMachine()
            try await choosing.restart()
            let report = try await home.perform(RecoverRequest(wait: .seconds(600)))
            #expect(report.missingChunks > 0 && report.seconds < 300, "\(report.seconds)")
        }
    }

    @Test func aPartialSnapshotKeepsTheReach() async throws {
        try await ChoosingHome.with { choosing, home in
            for number in 10..<30 { home.tree.write("/films/\(number)", testBytes(100_000, seed: UInt64(number + 90))) }
            (home.settings.checkpointInterval, home.settings.memoryMax) = (.seconds(2), 1 << 20)
            try await choosing.restart()
            choosing.places["usb"]?.blobs.beforeCommit.set { [time = home.time] in
                try? await time.sleep(for: .seconds(1))
            }
            try await home.backUp("films")
            let partial = try await home.catalog.forgotten().map(\.snapshot).partial
            #expect(!partial.isEmpty && partial.allSatisfy { $0.notes.reach == choosing.reach("usb") })
            #expect(try await choosing.atMembers(choosing.chunks(below: "/films")) == 0)
        }
    }

    @Test func resealsAndRewritesKeepTheReach() async throws {
        try await ChoosingHome.with { choosing, home in
            try await choosing.edit("docs") { $0.paths.append("/films/long") }
            for set in ["docs", "films"] { try await home.backUp(set) }
            home.tree.write("/films/extra", testBytes(40_000, seed: 42))
            try await home.backUp("films")
            try await home.perform(RotateRequest(reseals: true))
            try await home.perform(RewriteRequest(excludes: ["poster"], isDry: false))
            try await choosing.upkeep()
            for path in ["/films/notes", "/films/extra"] {
                #expect(try await choosing.atMembers(choosing.chunks(below: path)) == 0, "\(path)")
            }
            #expect(try await home.alarms() == [])
        }
    }

    @Test func aDiskOnlySetIsThinnedOutAndWaitsForItsDiskAlone() async throws {
        try await ChoosingHome.with { choosing, home in
            try await choosing.edit("films") { $0.keep.last = 1 }
            try await home.backUp("films")
            #expect(try await home.backUp("films").forgotten == 1)
            try await choosing.plug("usb", false)
            let context = try await choosing.owner.context
            #expect(context.hasNowhereToStore(choosing.reach("usb")) && !context.hasNowhereToStore)
            let refusal = await #expect(throws: Failure.self) { try await home.backUp("films") }
            #expect(refusal?.message.contains("usb is unplugged") == true)
            #expect(try await home.backUp("docs").shortfall == nil)
            #expect(try await home.perform(DrillRequest()).map(\.set) == ["docs"])
        }
    }

    @Test func aBackupFailsWithItsOnlyDisk() async throws {
        try await ChoosingHome.with { choosing, home in
            let place = try #require(choosing.places["usb"])
            place.blobs.beforeCommit.set { [weak place] in place?.setPlugged(false) }
            await #expect(throws: Failure.self) { try await home.backUp("films") }
            #expect(try await home.snapshots().isEmpty)
        }
    }

    @Test func aLostCopyIsRepairedOnItsDiskOnly() async throws {
        try await ChoosingHome.with { choosing, home in
            try await home.backUp("films")
            let blobs = try #require(choosing.places["usb"]?.blobs)
            try await blobs.remove(blobs.packs(after: nil, limit: 1000))
            try await choosing.upkeep()
            let films = try await choosing.chunks(below: "/films")
            #expect(try await choosing.atMembers(films) == 0)
            #expect(try await choosing.copies(of: films, at: "usb") == films.count)
        }
    }

    @Test func neitherARepairNorADelegateCopiesWhatWasNarrowed() async throws {
        try await ChoosingHome.with { choosing, home in
            try await home.backUp("docs")
            let docs = try await choosing.chunks(below: "/docs")
            try await home.catalog.setReach(of: docs, to: choosing.reach("usb"))
            var list = RepairList(try await choosing.owner.context, rebuildsPieces: false)
            let rows = try await list.next()?.flatMap(\.rows) ?? []
            #expect(rows.count > docs.count && rows.allSatisfy { ($0.copies == 0) == docs.contains($0.chunk.id) })
            try await home.addHolder()
            _ = try await choosing.owner.giveUp([home.holders[0].keys.id])
            try await home.perform(HealRequest())
            #expect(try await home.holders[2].index.holdings(of: docs).isEmpty)
        }
    }

    @Test func theMembersPassARehearsalWithoutVouchingForADiskOnlySet() async throws {
        try await ChoosingHome.with { choosing, home in
            for set in ["docs", "films"] { try await home.backUp(set) }
            _ = try await choosing.owner.rehearse(.holders) { _ in }
            #expect(try await choosing.item("docs").rehearsal == .passed)
            #expect(try await choosing.item("films").rehearsal == .untried)
        }
    }

    @Test func sharesAndTrusteesRefuseADiskOnlySet() async throws {
        try await ChoosingHome.with { _, home in
            let snapshot = try await home.backUp("films").snapshot
            let share = await #expect(throws: Failure.self) {
                try await home.perform(ShareRequest(snapshot: snapshot, paths: [], directory: "/"))
            }
            #expect(share?.hint?.contains("--to usb --to @members") == true)
            home.extensions.set(SharingExtension(), as: .sharing)
            let trust = await #expect(throws: Failure.self) {
                try await home.perform(TrustVaultRequest(KeyRing.usual, trustees: ["friend1", "friend2"]))
            }
            #expect(trust?.message.contains("go only to usb") == true)
        }
    }

    @Test func aNewStoreInheritsTheSnapshotsOfAnOldOne() async throws {
        try await ChoosingHome.with { choosing, home in
            try await home.backUp("films")
            try await choosing.owner.inherit(from: choosing.id("usb"), to: choosing.id("attic")) { _ in }
            let films = try await choosing.chunks(below: "/films")
            #expect(try await home.catalog.summary().lacking(at: choosing.id("attic")) == films.count)
            try await choosing.upkeep()
            #expect(try await choosing.copies(of: films, at: "attic") == films.count)
            #expect(try await choosing.atMembers(films) == 0)
        }
    }
}
