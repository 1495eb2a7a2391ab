import QuloudCore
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

    @Test func aRecordOfRelease04AwaitsNothing() throws {
        var writer = WireWriter()
        writer.put(Timestamp(milliseconds: 5))
        var reader = WireReader(writer.bytes)
        #expect(try RecoveryRecord(from: &reader) == RecoveryRecord(at: Timestamp(milliseconds: 5)))
    }
}
