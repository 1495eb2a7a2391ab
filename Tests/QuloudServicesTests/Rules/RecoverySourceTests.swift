import QuloudCore
import QuloudHolder
import QuloudMembership
import QuloudPresentation
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudOwner
@testable import QuloudServices

/// What the simulator's table of sources leaves out: histories of earlier releases, thin replicas, and other commands.
@Suite(.virtualTime) struct RecoverySourceTests {
    /// Backs up to all holders, and loses the machine while the first is off.
    private func loseMachine(_ home: Home, namesSources: Bool = true) async throws {
        home.settings.namesSources = namesSources
        home.restart()
        try await home.backUp()
        home.holders[0].connection.setCut(true)
        home.loseMachine()
    }

    @Test func anEarlierReleaseNamesItsSourcesInItsSettingsAndMembers() async throws {
        try await Home.with(holders: 2) { home in
            let owner = try await home.node().owner()
            let (holder, guest, removed) = (
                home.holders[0].keys.id, try TokenBench.keys(8).id, try TokenBench.keys(9).id
            )
            try await owner.propose(settings: [1])
            try await owner.propose([
                .memberAdmitted(MemberRecord(node: holder, name: "attic", roles: [.hold])),
                .memberAdmitted(MemberRecord(node: guest, name: "laptop", roles: [.own])),
                .memberAdmitted(MemberRecord(node: removed, name: "gone", roles: [.hold])),
                .memberExpelled(MemberRecord(node: removed, name: "gone", roles: [.hold])),
            ])
            try await loseMachine(home, namesSources: false)
            let disk = OwnStore("usb", id: try TokenBench.keys(7).id, at: StoreSite("/mnt/usb"))
            try await home.node().owner().sources.readSettings.set { _ in .init(stores: [disk], replicas: 2) }
            let report = try await home.perform(RecoverRequest())
            #expect(report.awaited?.map(\.title) == ["member attic", "disk usb (/mnt/usb)"])
        }
    }

    @Test func aRecoveryThatFindsFewerReplicasSaysSo() async throws {
        try await Home.with(holders: 3) { home in
            try await home.node().owner().propose(settings: [1])
            try await loseMachine(home)
            try await home.node().owner().sources.readSettings.set { _ in .init(stores: [], replicas: 3) }
            let thin = try await home.perform(RecoverRequest())
            #expect(thin.missingReplicas == thin.chunks && thin.thinness != nil, "\(thin)")
            home.holders[0].connection.setCut(false)
            let whole = try await home.perform(RecoverRequest())
            #expect(whole.missingReplicas == nil && whole.awaited == nil, "\(whole)")
        }
    }

    @Test func aBackupWithoutADaemonHearsASourceThatIsBack() async throws {
        try await Home.with(holders: 2) { home in
            try await loseMachine(home)
            try await home.perform(RecoverRequest())
            let refusal = await #expect(throws: Failure.self) { try await home.backUp() }
            #expect(refusal?.kind == .history && refusal?.hint?.contains("--without friend1") == true)
            home.holders[0].connection.setCut(false)
            try await home.backUp()
            #expect(try await !home.findings().contains { $0.name == .recoveryWaits })
        }
    }

    @Test func declaringAMemberLostGivesItUp() async throws {
        try await Home.with(holders: 2) { home in
            try await loseMachine(home)
            try await home.perform(RecoverRequest())
            await #expect(throws: Failure.self) { try await home.perform(GiveUpSourcesRequest(["friend1", "nobody"])) }
            #expect(try await home.node().owner().awaitsSources())
            try await home.perform(DeclareLostRequest("friend1"))
            #expect(try await !home.node().owner().awaitsSources())
        }
    }

    @Test func theListOfSourcesIsLoggedOnlyWhenItChanges() async throws {
        try await Home.with(holders: 2) { home in
            home.settings.namesSources = true
            home.restart()
            for _ in 0..<3 { try await home.backUp() }
            #expect(try await home.catalog.entries(.extended, about: ExtensionRecord.sources).count == 1)
            try await home.addHolder()
            try await home.lookAround()
            try await home.backUp()
            let named = try await NamedSources(home.node().owner().context).logged()
            #expect(named?.map(\.name).sorted() == ["friend1", "friend2", "friend3"])
        }
    }

    @Test func aDiskLearnsOfANewMemberBeforeItIsEjected() async throws {
        try await ChoosingHome.with(holders: 1) { choosing, home in
            try await home.backUp("docs")
            try await home.addHolder()
            try await home.lookAround()
            #expect(try await home.perform(EjectStoreRequest("usb")).isCurrent)
            let owner = try await choosing.owner
            let named = try await NamedSources(owner.context).logged() ?? []
            #expect(named.contains { $0.id == home.holders[1].keys.id })

            let head = try await home.catalog.head()
            try await owner.saveSettings()
            #expect(try await home.catalog.head() == head)
        }
    }

    @Test func aDiskIsBehindUntilItKnowsOfANewMember() async throws {
        try await ChoosingHome.with(holders: 1) { choosing, home in
            try await home.backUp("docs")
            let owner = try await choosing.owner
            try #require(try await !owner.currentStores().isEmpty)
            try await home.addHolder()
            try await home.lookAround()
            #expect(try await owner.storeStatuses()?.contains(where: \.isCurrent) == false)
            #expect(try await StoreUpkeep().isCatchUpDue(for: owner))

            try await owner.catchUpStores { _ in }
            #expect(try await owner.storeStatuses()?.allSatisfy(\.isCurrent) == true)
            let named = try await NamedSources(owner.context).logged() ?? []
            #expect(named.contains { $0.id == home.holders[1].keys.id })
        }
    }

    @Test func aStoreThatWasGivenUpExcusesOnlyWhatTheRecoveryDidNotFind() async throws {
        try await Home.with { home in
            try await home.node().owner().propose(settings: [1])
            try await home.backUp()
            home.holders[0].connection.setCut(true)
            try await home.addHolder()
            home.tree.write("/home/later", testBytes(50_000))
            home.restart()
            try await home.backUp()
            home.loseMachine()
            let owner = try await home.node().owner()
            let disk = OwnStore("usb", id: try TokenBench.keys(7).id, at: StoreSite("/mnt/usb"))
            owner.sources.readSettings.set { _ in .init(stores: [disk], replicas: 1) }
            let missing = try await home.perform(RecoverRequest()).missingChunks
            owner.context.stores.configure([disk], records: [:], now: home.time.now)
            try await home.perform(GiveUpSourcesRequest(["usb"]))
            let before = try #require(try await home.perform(StatusRequest()).owner)
            #expect(missing > 0 && before.unchecked?.chunks == missing && before.chunksWithoutReplica == 0)

            home.tree.remove("/home")
            home.tree.write("/home/new", testBytes(50_000, seed: 5))
            try await home.backUp()
            _ = try await owner.giveUp([home.holders[1].keys.id])
            let after = try #require(try await home.perform(StatusRequest()).owner)
            #expect(after.unchecked?.chunks == missing)
            #expect(after.chunksWithoutReplica > 0, "the later loss is hidden")
            #expect(after.recoverability?.items.contains { $0.isUnchecked == true } == false)
            #expect(try await !owner.hasUncheckedBackups(), "no drill would ever run")
            #expect(try await owner.lostChunkCount() == home.catalog.summary().chunksWithoutReplica - missing)
        }
    }

    @Test func whatASourceBringsWhileStatusIsReadIsNotCalledLost() async throws {
        try await Home.with { home in
            home.settings.namesSources = true
            home.restart()
            try await home.backUp()
            home.holders[0].connection.setCut(true)
            try await home.addHolder()
            home.tree.write("/home/later", testBytes(50_000))
            home.restart()
            try await home.backUp()
            home.loseMachine()
            try #require(try await home.perform(RecoverRequest()).missingChunks > 0)
            let (owner, absent) = (try await home.node().owner(), home.holders[0].connection)
            try #require(try await owner.awaitsSources())
            home.catalog.interruption.set {
                absent.setCut(false)
                try? await owner.hearSources { _ in }
            }
            #expect(try await owner.status().chunksWithoutReplica == 0)
            #expect(try await home.catalog.summary().chunksWithoutReplica == 0, "the search found them")
        }
    }

    @Test func aSourceWithAKnownHeadStillLeadsToThoseThatItNames() async throws {
        try await Home.with(holders: 2) { home in
            try await loseMachine(home)
            try await home.perform(RecoverRequest())
            // As a crash leaves it that comes after the head of friend2 was taken.
            var record = RecoveryRecord(at: home.time.now)
            record.expect([RecoverySource(member: home.holders[1].keys.id, name: "friend2")])
            let owner = try await home.node().owner()
            try await owner.context.keep(record)
            try await owner.hearSources { _ in }
            #expect(try await owner.awaitedSources()?.map(\.name) == ["friend1"])
        }
    }

    @Test func whatWasGivenUpStaysSoUnderAnotherList() throws {
        let source = RecoverySource(member: try TokenBench.keys(1).id, name: "attic")
        var record = RecoveryRecord(at: Timestamp(milliseconds: 5))
        record.expect([source])
        record.giveUp([source.id])
        record.expect([])
        record.expect([source])
        #expect(record.awaited.isEmpty)
    }

    // MARK: Members that are gone

    private func roster(host: NodeID, _ members: [String: NodeID]) -> Roster {
        let time = Timestamp(milliseconds: 1)
        return Roster(
            number: 1, issued: time, host: host, hostName: "hub", addresses: [],
            members: members.map { Member(name: $0, node: $1, login: $1.value, joined: time) })
    }

    @Test(arguments: [true, false]) func aMemberThatIsNoLongerOnTheRosterIsNotAwaited(isKnownEarly: Bool) async throws {
        try await Home.with(holders: 2) { home in
            try await loseMachine(home)
            let owner = try await home.node().owner()
            let roster = roster(host: try TokenBench.keys(9).id, ["friend2": home.holders[1].keys.id])
            if isKnownEarly { owner.friends.learn(roster) }
            #expect(try await (home.perform(RecoverRequest()).awaited == nil) == isKnownEarly)
            owner.friends.learn(roster)
            try await home.backUp()
        }
    }

    @Test func onlyTheRosterOfTheSameNetworkShowsWhoIsGone() throws {
        let ids = try (1...5).map { try TokenBench.keys($0).id }
        let (attic, shed, successor, hub, own) = (ids[0], ids[1], ids[2], ids[3], ids[4])
        let sources = [RecoverySource(member: attic, name: "attic"), RecoverySource(member: shed, name: "shed")]
        var role = NetworkRole(.member, of: own)
        func departed(host: NodeID, _ members: [String: NodeID]) -> Set<NodeID> {
            DepartureRule.departed(among: sources, from: roster(host: host, members), role: role, ownNode: own)
        }
        #expect(departed(host: hub, ["attic": successor, "shed": shed]) == [attic])
        #expect(departed(host: hub, ["attic": successor]).isEmpty, "another network")
        #expect(departed(host: own, ["shed": shed]).isEmpty, "a host that gathers its members")
        #expect(departed(host: own, ["attic": successor]) == [attic])
        role.hostName = "hub"
        #expect(departed(host: hub, [:]) == [attic, shed])
    }

    @Test func aRetiredMemberIsNeitherAwaitedNorNamedAgain() async throws {
        try await Home.with(holders: 3) { home in
            home.settings.quorum = 1
            try await loseMachine(home)
            try await home.perform(RecoverRequest())
            let owner = try await home.node().owner()
            _ = try await owner.giveUp([home.holders[0].keys.id])
            #expect(try await !owner.awaitsSources())
            // Its offer of space is still in the table.
            try await home.lookAround()
            _ = try await owner.giveUp([home.holders[1].keys.id])
            let fact = try await NamedSources(owner.context).fact(for: home.catalog.custody().log)
            let named = [RecoverySource(member: home.holders[2].keys.id, name: "friend3")]
            #expect(fact == .extended(name: ExtensionRecord.sources, content: named.encoded))
        }
    }

    /// Returns the id of the disk.
    private func export(_ home: Home) async throws -> NodeID {
        var node = try await home.node()
        var settings = HolderSettings()
        (settings.reserveFreeBytes, settings.label) = (0, "disk")
        let (queues, index) = (LocalQueues(member: node.node, time: home.time), InMemoryChunkIndex())
        let disk = HolderContext(
            keys: try TokenBench.keys(7), index: index, heads: index, blobs: InMemoryBlobStore(), fabric: queues,
            time: home.time, entropy: SeededEntropy(seed: 70), settings: settings, isOwn: { _ in false }, note: { _ in }
        )
        let accepting = Task { await AcceptChunks(disk).run() }
        defer { accepting.cancel() }
        node.openDisk = { _, _ in (ExportDisk(disk, over: queues), close: {}) }
        let report = try await node.perform(ExportRequest(folder: "/mnt", backups: [BackupRequest(set: "home")])) { _ in
        }
        #expect(report.chunks > 0)
        return disk.keys.id
    }

    @Test func theDiskOfAnExportIsNoMember() async throws {
        try await Home.with { home in
            home.settings.namesSources = true
            try await home.backUp()
            home.tree.write("/home/later", testBytes(50_000))
            let disk = try await export(home)
            home.restart()
            try await home.backUp()
            #expect(try await home.node().owner().context.holdingNodes().contains(disk))
            let status = try #require(try await home.perform(StatusRequest()).owner)
            let sheet = BlankSheet(status, host: "nas", instructions: RecoveryInstructions(.undecided, stores: []))
            #expect(sheet.places.map(\.text).map { $0.contains("friend1") } == [true])
            home.loseMachine()
            #expect(try await home.perform(RecoverRequest()).awaited == nil)
        }
    }

    @Test func aRecordOfRelease04AwaitsNothing() throws {
        var writer = WireWriter()
        writer.put(Timestamp(milliseconds: 5))
        var reader = WireReader(writer.bytes)
        #expect(try RecoveryRecord(from: &reader) == RecoveryRecord(at: Timestamp(milliseconds: 5)))
    }
}
