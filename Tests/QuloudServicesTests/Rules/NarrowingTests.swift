import QuloudCore
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudOwner
@testable import QuloudServices

/// A set drops a destination, and its earlier snapshots follow.
@Suite(.virtualTime) struct NarrowingTests {
    /// "films" has a snapshot that goes everywhere, and from now on goes only to `usb`. There is no member yet.
    private func withNarrowedFilms(_ body: (ChoosingHome, Home) async throws -> Void) async throws {
        try await ChoosingHome.with(holders: 0) { choosing, home in
            try await choosing.edit("films") { $0.reach = .everywhere }
            try await home.backUp("films")
            try await choosing.edit("films") { $0.reach = choosing.reach("usb") }
            try await body(choosing, home)
        }
    }

    private func readsManifests(_ home: Home) async throws -> Bool {
        let (owner, before) = (try await home.node().owner(), home.catalog.sealedReads.value)
        try await owner.followSets { _ in }
        return home.catalog.sealedReads.value > before
    }

    @Test func aRestartReadsNoManifestAgain() async throws {
        try await withNarrowedFilms { choosing, home in
            #expect(try await readsManifests(home))
            try await choosing.restart()
            #expect(try await !readsManifests(home))
        }
    }

    @Test func aManifestThatIsOutOfReachIsAskedForOnceAnHour() async throws {
        try await withNarrowedFilms { choosing, home in
            let manifest = try #require(try await home.catalog.allSnapshots().first).manifest.id
            try await home.catalog.keepSealed([0], of: manifest)
            try await choosing.restart()
            for name in ["usb", "attic"] { try await choosing.plug(name, false) }
            #expect(try await readsManifests(home))
            #expect(try await !readsManifests(home))
            for name in ["usb", "attic"] { try await choosing.plug(name, true) }
            home.time.live(.seconds(3601))
            #expect(try await home.perform(FollowSetsRequest()) == 1)
        }
    }

    @Test func aSnapshotThatIsUndeletedLaterIsNarrowedToo() async throws {
        try await withNarrowedFilms { choosing, home in
            let old = try await home.snapshots()
            try await home.perform(ForgetRequest(snapshots: old))
            try await home.backUp("films")
            try await home.perform(UndeleteRequest(snapshot: old[0]))
            try await home.addHolder()
            try await choosing.upkeep()
            #expect(try await choosing.atMembers(choosing.chunks(below: "/films")) == 0)
        }
    }

    @Test(arguments: [false, true]) func aRepairDuringABackupSendsOnlyWhatThatNeeds(isCancelled: Bool) async throws {
        try await ChoosingHome.with(holders: 0) { choosing, home in
            for number in 10..<70 { home.tree.write("/more/\(number)", testBytes(100_000, seed: UInt64(number + 90))) }
            (home.settings.checkpointInterval, home.settings.memoryMax) = (.seconds(2), 1 << 20)
            try await choosing.edit("films") { $0.reach = .everywhere }
            try await choosing.edit("docs") { $0.paths = ["/films/long", "/more"] }
            try await choosing.restart()
            try await home.backUp("films")
            let (shared, own) = (
                try await choosing.chunks(below: "/films/long"), try await choosing.chunks(below: "/films/notes")
            )
            choosing.places["usb"]?.blobs.beforeCommit.set { [time = home.time] in
                try? await time.sleep(for: .seconds(5))
            }
            let node = try await home.node()
            let backup = Task { try await node.perform(BackupRequest(set: "docs")) { _ in } }
            while try await home.catalog.allSnapshots().partial.isEmpty { try await home.time.sleep(for: .seconds(1)) }

            try await choosing.edit("films") { $0.reach = choosing.reach("usb") }
            #expect(try await home.perform(FollowSetsRequest()) == 1)
            try #require(try await !choosing.owner.turnstile.subjects(of: .backup).isEmpty)
            #expect(try await home.catalog.chunks(shared).values.allSatisfy { $0.reach == .everywhere })
            if isCancelled { backup.cancel() }
            try await home.addHolder()
            try await home.perform(HealRequest())
            _ = await backup.result
            try await choosing.upkeep()
            #expect(try await choosing.atMembers(own) == 0)
            #expect(try await choosing.atMembers(shared) == shared.count)
            #expect(try await !readsManifests(home))
        }
    }

    @Test func aRunningBackupWithoutASnapshotKeepsTheReachOfItsChunks() async throws {
        try await withNarrowedFilms { choosing, home in
            let context = try await choosing.owner.context
            var backup = UnfinishedBackup(savedAt: home.time.now)
            backup.chunks = try await choosing.chunks(below: "/films/long")
            try await context.keep(backup, of: "docs")
            try await choosing.owner.sets.runningReaches.set(["docs": .everywhere])
            func goesToMembers(_ path: String) async throws -> Set<Bool> {
                Set(try await home.catalog.chunks(choosing.chunks(below: path)).values.map(\.reach.includesMembers))
            }
            try await home.perform(FollowSetsRequest())
            #expect(try await goesToMembers("/films/long") == [true])
            #expect(try await goesToMembers("/films/notes") == [false])
            // It ends without a snapshot.
            try await choosing.owner.sets.runningReaches.set([:])
            try await home.perform(FollowSetsRequest())
            #expect(try await goesToMembers("/films/long") == [false])
        }
    }

    @Test func oneMissingChunkCountsOnEveryPage() async throws {
        try await ChoosingHome.with(holders: 0) { choosing, home in
            home.tree.write("/docs/book", testBytes(5_500_000, seed: 60))
            try await home.backUp("docs")
            let (usb, attic) = (choosing.id("usb"), choosing.id("attic"))
            var chunks = try await choosing.chunks(below: "/docs/book")
            try #require(chunks.count > 258)
            let narrowing = NarrowReach(try await choosing.owner.context)
            #expect(try await narrowing.places(having: chunks).stores == [usb, attic])
            let missing = chunks.removeLast()
            let replicas = try await home.catalog.replicas(of: [missing])[missing, default: []]
            try await home.catalog.letGo(replicas.filter { $0.node == attic }.map(\.id))
            for place in [0, 255, 256, chunks.count] {
                let ordered = Array(chunks[..<place] + [missing] + chunks[place...])
                #expect(try await narrowing.places(having: ordered).stores == [usb], "at \(place)")
            }
            try await choosing.edit("docs") { $0.reach = choosing.reach("usb") }
            try await home.perform(FollowSetsRequest())
            #expect(try await home.catalog.allSnapshots().map(\.notes.reach) == [choosing.reach("usb")])
        }
    }
}
