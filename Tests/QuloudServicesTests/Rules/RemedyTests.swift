import QuloudCore
import QuloudHolder
import QuloudPresentation
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudOwner
@testable import QuloudServices

/// Every finding ends when its hint is carried out as offered.
@Suite(.virtualTime) struct RemedyTests {
    struct Row: Sendable {
        /// Brings the finding about, in a home with two holders and one audited backup.
        let cause: @Sendable (Home) async throws -> Void
        /// What the hint asks for in words, if anything.
        var act: @Sendable (Home) async throws -> Void = { _ in }
        /// The commands to run. They must stand in the hint in this order, and take their arguments from there.
        var commands: [String] = []
        /// The home has no holder and no backup yet.
        var isBare = false
    }

    private static func loss(_ loss: SourceLoss, ending commands: [String]) -> Row {
        Row(
            cause: { home in
                home.strike(loss)
                try await home.backUp()
            }, commands: commands)
    }

    private static func setOff(_ home: Home, _ count: Int, _ isOff: Bool) async throws {
        for holder in home.holders.prefix(count) { holder.connection.setCut(isOff) }
        try await home.time.sleep(for: .seconds(15))
        try await home.lookAround()
    }

    private static func tamper(_ home: Home) async throws {
        home.time.pass(Home.day)
        try await home.backUp()
        home.tree.tamper("/home/file7", testBytes(200, seed: 5))
    }

    private static func forgetAll(_ home: Home) async throws {
        try await home.perform(ForgetRequest(snapshots: home.snapshots()))
    }

    private static let rows: [Finding.Name: Row] = [
        .sourceShrunk: loss(.unmounted, ending: ["accept"]),
        .sourceReplaced: loss(.ransomware, ending: ["accept"]),
        .dumpFailed: loss(.dump, ending: ["accept"]),
        .sourceDamaged: Row(
            cause: { home in
                try await tamper(home)
                try await home.perform(BackupRequest(set: "home", forcesReading: true))
            }, commands: ["accept"]),
        .drillDiffers: Row(
            cause: { home in
                try await tamper(home)
                try await home.perform(DrillRequest(files: 100))
            }, commands: ["backup"]),
        .sourceSkipped: Row(
            cause: { home in
                home.tree.symlink("/links/only", to: "/elsewhere")
                try await home.perform(BackupRequest(paths: ["/links"]))
            }, commands: ["accept"]),
        .serverLive: Row(
            cause: { home in
                for name in ["PG_VERSION", "postmaster.pid"] { home.tree.write("/home/pg/\(name)", [1]) }
                try await home.backUp()
            },
            act: { home in
                home.sets[0].excludes = ["pg"]
                home.restart()
                try await home.backUp()
            }),
        .holdsLarge: Row(
            cause: { home in
                for number in 0..<12 { home.tree.write("/home/large\(number)", testBytes(9000, seed: UInt64(number))) }
                try await home.backUp()
                for number in 0..<12 { home.tree.remove("/home/large\(number)") }
                try await home.backUp()
            }, commands: ["accept"]),
        .backupFailed: Row(
            cause: { home in
                home.commands.outcomes.set([home.sets[0].before: (1, "")])
                _ = try? await home.backUp()
                home.commands.outcomes.set([:])
            }, commands: ["backup"]),
        .backupPartial: Row(
            cause: { home in
                home.tree.write("/home/secret", [1])
                home.tree.deny("/home/secret")
                try await home.backUp()
            }, act: { $0.tree.mend("/home/secret") }, commands: ["backup"]),
        .commandFailed: Row(
            cause: { home in
                home.sets[0].after = "start"
                home.restart()
                home.commands.outcomes.set(["start": (1, "")])
                try await home.backUp()
            },
            act: { home in
                home.commands.outcomes.set([:])
                try await home.backUp()
            }),
        .backupLate: Row(
            cause: { home in
                home.sets[0].schedule = try Schedule("daily 02:30")
                home.restart()
                home.time.pass(Home.day * 2)
            }, commands: ["backup"]),
        .backupsOld: Row(cause: { $0.time.pass(Home.day * 40) }, commands: ["accept"]),
        .setUnsaved: Row(
            cause: { home in
                home.sets.append(BackupSet(name: "tax papers", paths: ["/home/disk"]))
                home.restart()
            }, commands: ["backup"]),
        .setSuspended: Row(
            cause: { home in
                home.sets[0].isSuspended = true
                home.restart()
            },
            act: { home in
                home.sets[0].isSuspended = false
                home.restart()
            }),
        .noSnapshot: Row(cause: forgetAll, act: { try await $0.backUp() }),
        .drillOld: Row(
            cause: { home in
                home.settings.drillWithin = Home.day
                home.restart()
                home.time.pass(Home.day * 2)
            }, commands: ["drill"]),
        .drillFailed: Row(
            cause: { home in
                let dump = try #require(TreePath(Array("home/db.gz".utf8)))
                let entry = try await home.node().owner().browser.entry(at: dump, in: home.catalog.snapshots()[0])
                for holder in home.holders {
                    let holdings = try await holder.index.holdings(after: nil, limit: 100)
                    holder.blobs.lose(
                        holdings.filter { $0.chunk == entry?.record.segments[0].chunk.id }.map(\.key))
                }
                try await home.perform(DrillRequest(files: 100))
            }, commands: ["audit", "repair", "drill"]),
        .drillUnfinished: Row(
            cause: { home in
                for holder in home.holders { holder.connection.setCut(true) }
                await #expect(throws: (any Error).self) { try await home.perform(DrillRequest()) }
            },
            act: { home in
                for holder in home.holders { holder.connection.setCut(false) }
            }, commands: ["drill"]),
        .rehearsalFailed: Row(
            cause: { home in
                let manifest = try await home.catalog.snapshots()[0].manifest.id
                for holder in home.holders {
                    holder.blobs.lose(try await holder.index.holdings(of: [manifest])[manifest, default: []].map(\.key))
                }
                try await home.perform(RehearsalRequest())
            }, commands: ["audit", "repair", "drill --recovery"]),
        .rehearsalUnfinished: Row(
            cause: { home in
                home.rehearsal.isFull.set(true)
                try await home.perform(RehearsalRequest())
            }, act: { $0.rehearsal.isFull.set(false) }, commands: ["drill --recovery"]),
        .rehearsalOld: Row(
            cause: { home in
                try await home.perform(RehearsalRequest())
                home.time.pass(Home.day * 121)
            }, commands: ["drill --recovery"]),
        .chunksLost: Row(
            cause: { home in
                for holder in home.holders { holder.blobs.empty() }
                try await home.perform(AuditRequest())
            }, commands: ["repair"]),
        .chunksBelowQuorum: Row(
            cause: { home in
                home.holders[0].blobs.empty()
                try await home.perform(AuditRequest())
            }, commands: ["repair"]),
        .replicasUnproved: Row(
            cause: { home in
                home.tree.write("/home/new", testBytes(5000))
                try await home.backUp()
            }, act: { try await $0.perform(AuditRequest()) }),
        .replicasSuspect: Row(
            cause: { home in
                let saved = (index: home.holders[0].index.copy(), blobs: home.holders[0].blobs.copy())
                home.tree.write("/home/new", testBytes(5000))
                try await home.backUp()
                try await home.restart(holder: 0, index: saved.index, blobs: saved.blobs)
                try await home.lookAround()
            }, commands: ["audit"]),
        .holderSilent: Row(cause: { try await setOff($0, 1, true) }, act: { try await setOff($0, 1, false) }),
        .notRestorable: Row(cause: { try await setOff($0, 2, true) }, act: { try await setOff($0, 2, false) }),
        .holderStoreFailed: Row(
            cause: { home in
                home.holders[0].blobs.setAbsent(true)
                _ = try? await home.holders[0].service.scrubAll()
                try await home.lookAround()
            }, commands: ["friends lost"]),
        .nothingBackedUp: Row(cause: { try await $0.addHolder() }, act: { try await $0.backUp() }, isBare: true),
        .recoveryNeedsMachine: Row(
            cause: { home in
                try await home.addHolder(isBucket: true) { $0.profile.store.bucketMachine = Home.machine }
                try await home.backUp()
            },
            act: { home in
                try await home.addHolder()
                home.settings.quorum = 2
                home.restart()
                try await home.perform(HealRequest())
            }, isBare: true),
        .siteOnly: Row(
            cause: { home in
                home.settings.site = "friend1"
                try await home.addHolder()
                try await home.backUp()
                try await home.addHolder()
                try await home.lookAround()
            }, commands: ["repair"], isBare: true),
        .holderFull: Row(
            cause: { home in
                try await home.addHolder { $0.grantBytes = 1 << 20 }
                try await home.backUp()
                home.tree.write("/home/film", testBytes(3 << 20))
                _ = try? await home.backUp()
            },
            act: { home in
                try home.holders[0].service.context.grants.set(Grant(bytes: 1 << 30), for: await home.node().node)
                try await home.lookAround()
            }, isBare: true),
        .holderLeaving: Row(
            cause: { home in
                try home.holders[0].service.context.departure.set(home.time.now.advanced(by: Home.day))
                try await home.lookAround()
            },
            act: { home in
                try await home.addHolder()
                try await home.perform(HealRequest())
                try await home.perform(AuditRequest())
                try await home.perform(HealRequest())
            }),
        .headThin: Row(
            cause: { home in
                try await setOff(home, 1, true)
                try await home.perform(PinRequest(snapshots: ["latest"], isPinned: true))
            },
            act: { home in
                try await setOff(home, 1, false)
                try await home.perform(HealRequest())
            }),
        .notChecked: Row(cause: { $0.restart() }, act: { try await $0.lookAround() }),
        .paused: Row(cause: { try await $0.perform(PauseRequest(for: Home.day)) }, commands: ["resume"]),
        .keepAmbiguous: Row(
            cause: { home in
                home.sets[0].keep.ambiguity = "6m has two readings"
                home.restart()
            },
            act: { home in
                home.sets[0].keep.ambiguity = nil
                home.restart()
            }),
        .leasesEnded: Row(
            cause: { $0.time.pass($0.settings.lease + Home.day) },
            act: { _ = try await $0.node().owner().renewLeases() }),
        .recoveryWaits: Row(
            cause: { home in
                home.settings.namesSources = true
                home.restart()
                try await home.backUp()
                try await setOff(home, 1, true)
                home.loseMachine()
                try await home.perform(RecoverRequest())
            }, commands: ["recover --without"]),
        .historyOld: Row(
            cause: { home in
                try await home.backUp()
                home.loseMachine()
                _ = try? await home.backUp()
            }, commands: ["fix catalog"]),
    ]

    /// These need the daemon, a broker, an extension or a second owner, which `Home` lacks. `PrintedCommandTests` checks
    /// only that the commands in their hints exist.
    private static let elsewhere: Set<Finding.Name> = [
        .ownStoreAway, .ownStoreBehind, .ownStoreFailed, .ownStoreFull, .ownStoreOldPhrase, .ownStoreSameDisk,
        .bucketRules, .bucketUnlocked, .bucketCostly, .strangersOnly, .snapshotsUnlearnt, .historyForked,
        .holderClockOff,
        .holderAvoided,
        .clockOff, .volumeMissing, .brokerAway, .brokerRefuses, .brokerStuck, .brokerOutdated, .brokerTwice,
        .brokerTakeover, .brokerCrowded,
        .clusterDegraded, .certificateEnds, .diskFull, .nodeStopped, .nodeWaits, .nodeLeaving, .storeTroubled,
        .storeFull,
        .storeDamaged, .bucketCapped, .friendMissed, .messagesStuck, .keyAsked, .roomWaits, .redundancyWeak,
        .keyUnobtainable, .keyReleased, .grantFull, .leasesEnding, .settingsUnsaved, .configurationChanged,
        .logsStuck, .ownerMissing, .versionIncompatible, .portUnmapped, .workerRevoked, .keysOld, .repairTokenEnds,
        .revocationOpen, .delegateBehind, .delegateLimited, .delegateStuck, .componentFailed, .stateDamaged,
        .restartNeeded, .ownStoreDamaged, .auditFailed, .chunksUnchecked, .settingsWithheld, .ownStoreFilling,
        .ownStoreReplacing,
    ]

    @Test func everyFindingHasARow() {
        #expect(Set(Self.rows.keys).symmetricDifference(Self.elsewhere) == Set(Finding.Name.allCases))
    }

    @Test(arguments: Finding.Name.allCases.filter(rows.keys.contains)) func theHintEndsIt(name: Finding.Name)
        async throws
    {
        let row = try #require(Self.rows[name])
        try await Home.with(holders: row.isBare ? 0 : 2) { home in
            if !row.isBare {
                try await home.backUp()
                try await home.perform(AuditRequest())
            }
            try await row.cause(home)
            let finding = try #require(try await home.findings().first { $0.name == name })
            let offered = finding.hint.split(separator: "`").compactMap { text in
                row.commands.first { text.hasPrefix("quloud \($0)") }
            }
            #expect(offered == row.commands, "\(finding.hint)")
            try await row.act(home)
            for command in row.commands { try await run(command, from: finding, in: home) }
            #expect(try await !home.findings().contains { $0.key == finding.key })
        }
    }

    private func run(_ command: String, from finding: Finding, in home: Home) async throws {
        let offered = finding.hint.split(separator: "`").first { $0.hasPrefix("quloud \(command)") }
        let argument = String(
            try #require(offered, "\(finding.hint)").dropFirst("quloud \(command) ".count).filter { $0 != "'" })
        switch command {
        case "accept":
            // The web UI's button sends this.
            #expect(finding.accepts == argument)
            try await home.perform(AcceptRequest(argument))
        case "backup": try await home.backUp(argument)
        case "drill": try await home.perform(DrillRequest(sets: argument.isEmpty ? [] : [argument]))
        case "drill --recovery": try await home.perform(RehearsalRequest(destinations: [argument]))
        case "audit": try await home.perform(AuditRequest())
        case "repair": try await home.perform(HealRequest())
        case "recover", "fix catalog": try await home.perform(RecoverRequest())
        case "recover --without": try await home.perform(GiveUpSourcesRequest([argument]))
        case "resume": try await home.perform(PauseRequest(for: nil))
        case "friends lost": try await home.perform(DeclareLostRequest(argument))
        default: Issue.record("no way to run \(command)")
        }
    }
}
