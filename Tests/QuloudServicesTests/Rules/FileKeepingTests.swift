import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

/// The chunk with tokens and exclude files, through the life of an owner.
@Suite(.virtualTime) struct FileKeepingTests {
    private let token = SavedFiles.Name(.notification, "/etc/token")
    private let excludes = SavedFiles.Name(.excludes, "/etc/excludes")

    private func propose(_ secret: String?, in home: Home) async throws {
        try await home.node().owner().propose(secrets: [token: secret.map { Array($0.utf8) }], excludeFiles: [])
    }

    private func chunk(in home: Home) async throws -> ChunkRef? {
        try await home.node().owner().context.keys.content(of: #require(try await home.catalog.head())).files
    }

    private func recovered(in home: Home) async throws -> SavedFiles {
        home.loseMachine()
        try await home.perform(RecoverRequest())
        return try await FileKeeper(home.node().owner().context).saved()
    }

    private func isHeld(_ chunk: ChunkRef, in home: Home) async throws -> Bool {
        try await home.catalog.replicas(of: [chunk.id])[chunk.id, default: []].contains { $0.state.counts }
    }

    @Test func anOwnerWithoutFilesWritesHeadsThatOlderReleasesRead() async throws {
        try await Home.with { home in
            try await home.node().owner().propose(secrets: [:], excludeFiles: [])
            try await home.backUp()
            #expect(try await chunk(in: home) == nil)
        }
    }

    @Test func aPruneKeepsTheChunkAndReleasesTheOneThatItReplaced() async throws {
        try await Home.with { home in
            try await propose("first-secret", in: home)
            try await home.backUp()
            let first = try #require(try await chunk(in: home))
            try await home.backUp()
            #expect(try await chunk(in: home) == first, "unchanged files are not uploaded again")

            try await propose("second-secret", in: home)
            try await home.node().owner().saveForRecovery()
            let second = try #require(try await chunk(in: home))
            #expect(second != first)
            // A prune spares whatever is newer than the newest snapshot.
            try await home.backUp()
            home.time.live(Home.day * 2)
            try await home.perform(PruneRequest())
            #expect(try await isHeld(second, in: home))
            #expect(try await !isHeld(first, in: home))
            let log = try await home.catalog.leaves(from: 0, limit: .max).flatMap(\.bytes)
            #expect(log.firstRange(of: "-secret".utf8) == nil)
            #expect(try await recovered(in: home)[token] == .bytes(Array("second-secret".utf8)))
        }
    }

    @Test func statusRaisesNoAlarmWhileTheirHeadIsOnItsWay() async throws {
        try await Home.with { home in
            try await home.backUp()
            let owner = try await home.node().owner()
            let before = try await home.catalog.head()?.sequence
            try await propose("secret", in: home)
            let (time, end) = (home.time, home.time.uptime + .seconds(3))
            home.fabric.intercept { $0.kind == .question(.keep) && time.uptime < end ? .drop : .pass }
            async let saving: Void = owner.saveSettings()
            while try await home.catalog.head()?.sequence == before {
                try await home.time.sleep(for: .milliseconds(50))
            }
            #expect(try await owner.status().headCopies > 0)
            try await saving
        }
    }

    @Test func statusSaysWhileNoHeadHasThem() async throws {
        try await Home.with { home in
            try await home.backUp()
            let owner = try await home.node().owner()
            try await propose("secret", in: home)
            #expect(try await owner.recoveryGaps(settings: []).map(\.kind) == [.settings])
            try await owner.saveForRecovery()
            #expect(try await owner.recoveryGaps(settings: []).isEmpty)
        }
    }

    @Test func eachBackupSavesTheExcludeFileThatItUsed() async throws {
        try await Home.with { home in
            home.sets[0].excludeFile = "/etc/excludes"
            for patterns in ["*.o\n", "*.tmp\n"] {
                home.tree.write("/etc/excludes", Array(patterns.utf8))
                try await home.backUp()
            }
            #expect(try await recovered(in: home)[excludes] == .bytes(Array("*.tmp\n".utf8)))
        }
    }

    @Test func aFileThatCannotBeReadKeepsItsCopyAlsoAfterARecovery() async throws {
        try await Home.with { home in
            try await propose("secret", in: home)
            try await home.backUp()
            for _ in 0..<2 {
                try await propose(nil, in: home)
                try await home.backUp()
                #expect(try await recovered(in: home)[token] == .bytes(Array("secret".utf8)))
            }
            try await home.node().owner().propose(secrets: [:], excludeFiles: [])
            try await home.backUp()
            #expect(try await chunk(in: home) == nil, "one that the settings no longer name goes")
        }
    }

    @Test func nothingReplacesWhatALateSourceMayBring() async throws {
        try await Home.with(holders: 2) { home in
            home.settings.namesSources = true
            home.restart()
            try await propose("saved", in: home)
            try await home.node().owner().propose(settings: [1])
            try await home.backUp()
            home.holders[0].connection.setCut(true)
            _ = try await recovered(in: home)
            let owner = try await home.node().owner()
            try #require(try await owner.awaitsSources())
            try await propose("outdated", in: home)
            try await owner.propose(settings: [2])
            home.holders[0].connection.setCut(false)
            try await home.backUp()
            #expect(try await recovered(in: home)[token] == .bytes(Array("saved".utf8)))
            #expect(try await home.catalog.savedSettings() == [1])
        }
    }

    @Test func aRepairCopiesItToANewHolder() async throws {
        try await Home.with { home in
            try await propose("secret", in: home)
            try await home.backUp()
            try await home.addHolder()
            home.settings.quorum = 2
            home.restart()
            try await home.perform(HealRequest())
            let id = try #require(try await chunk(in: home)).id
            #expect(try await home.catalog.replicas(of: [id])[id]?.count == 2)
        }
    }
}
