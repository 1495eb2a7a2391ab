import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudMembership
import QuloudOwner
import QuloudTestKit
import QuloudTestTraits
import Synchronization
import Testing

@testable import QuloudServices
@testable import QuloudSharing

/// A set of nodes that a test changes while holders read it.
private final class NodeSet: Sendable {
    private let nodes = Mutex<Set<NodeID>>([])

    var value: Set<NodeID> {
        get { nodes.withLock { $0 } }
        set { nodes.withLock { $0 = newValue } }
    }
}

/// An owner with the vault `papers`, its heir Mia, and four holders, of which the last is not a trustee.
private final class Estate: Sendable {
    let time = TestTime.virtual
    let fabric: SimulatedFabric
    let nodes: [NodeID]
    let service: OwnerService
    /// Holders that ignore requests about deeds and keys.
    let deaf = NodeSet()
    /// Holders that answer the owner's probe, and nothing after it.
    let failing = NodeSet()
    let heir: OwnerContext
    let entitlement: Entitlement
    private let running: [Task<Void, Never>]

    init(delay: Duration = .zero, adjusting adjust: (inout OwnerSettings) -> Void = { _ in }) async throws {
        fabric = SimulatedFabric(time: time)
        var (nodes, running) = ([NodeID](), [Task<Void, Never>]())
        for number: UInt8 in 1...4 {
            let keys = try NodeKeys(secret: SecretBytes(copying: [UInt8](repeating: number, count: 32)))
            let (connection, index) = (fabric.holder(), InMemoryChunkIndex())
            var settings = HolderSettings()
            settings.reserveFreeBytes = 0
            let sharing = SharingExtension(
                trustee: number == 4 ? nil : Trustee(keys, over: InMemoryDeedStore()) { _ in })
            let context = HolderContext(
                keys: keys, index: index, heads: index, blobs: InMemoryBlobStore(), fabric: connection, time: time,
                entropy: SeededEntropy(seed: UInt64(number)), settings: settings, isOwn: { _ in false },
                requestHandlers: { sharing.requestHandlers }, note: { _ in })
            let answers = AnswerQuestions(context)
            running.append(Task { await AcceptChunks(context).run() })
            running.append(
                Task { [deaf, failing] in
                    try? await connection.serve(as: keys.id) { question in
                        guard question.kind == .trust else { return await answers.answer(question) }
                        if deaf.value.contains(keys.id) { return nil }
                        if failing.value.contains(keys.id) { deaf.value.insert(keys.id) }
                        return await answers.answer(question)
                    }
                })
            nodes.append(keys.id)
        }
        await fabric.waitUntilServing(nodes)
        (self.nodes, self.running) = (nodes, running)
        let tree = InMemoryTree()
        tree.write("/home/will", SeededEntropy(seed: 1).bytes(2000))
        service = OwnerService(
            try Self.context(8, fabric, time, adjust), tree: tree, extensions: ExtensionList([SharingExtension()]))
        heir = try Self.context(9, fabric, time)
        entitlement = Entitlement(
            id: EntitlementID(7), to: "Mia", key: heir.keys.contact.card(of: "Mia").card.signingKey, from: time.now,
            until: nil, delay: delay, isTransferable: false)
        var task = BackupTask([InMemoryTree.path("/home")])
        task.vault = "papers"
        _ = try await service.backup(task) { _ in }
        _ = try await TrustService(service).entrust("papers", to: [nodes[0], nodes[1]], needed: 2, as: "Ada")
        _ = try await TrustService(service).entitle(entitlement, to: "papers")
    }

    deinit { for task in running { task.cancel() } }

    private static func context(
        _ root: UInt8, _ fabric: SimulatedFabric, _ time: TestTime, _ adjust: (inout OwnerSettings) -> Void = { _ in }
    ) throws -> OwnerContext {
        var settings = OwnerSettings()
        adjust(&settings)
        settings.placement.giveUpAfter = .seconds(2000)
        settings.placement.headPatience = .seconds(40)
        return OwnerContext(
            keys: try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: root, count: OwnerKeys.rootCount))),
            catalog: InMemoryOwnerCatalog(), fabric: fabric.owner(), time: time,
            entropy: SeededEntropy(seed: UInt64(root)), settings: settings, ownNode: nil)
    }

    /// Whether Mia gets the key, and finds the snapshot with it.
    func heirOpens() async throws -> Bool {
        let wish = AskTrustees.Wish(.take, vault: "papers", nodes: nodes.filter { !deaf.value.contains($0) })
        guard let offer = try await AskTrustees(heir, as: "Mia").run(wish).first(where: \.isComplete) else {
            return false
        }
        return try await ReadVault(heir, offer, over: InMemoryOwnerCatalog()).find().snapshots.count == 1
    }

    func trustees() async throws -> [NodeID] {
        try await TrustService(service).requiredTrust(of: "papers").record.trustees
    }
    func listHolders() async throws -> Set<NodeID> {
        let record = try await TrustService(service).requiredTrust(of: "papers").record
        return try #require(try await ListVault(service.context).holders(record))
    }
    func access() async throws -> KeyAccess { try #require(try await TrustService(service).keyAccess().first) }
}

@Suite(.virtualTime) struct TrusteeHandoverTests {
    @Test func aNodeThatIsNoTrusteeReplacesNobody() async throws {
        let estate = try await Estate()
        let before = try await TrustService(estate.service).requiredTrust(of: "papers")
        await #expect(throws: HandoverError.self) {
            try await TrustService(estate.service).entrust(
                "papers", to: [estate.nodes[0], estate.nodes[3]], needed: 2, as: "Ada")
        }
        #expect(try await TrustService(estate.service).requiredTrust(of: "papers") == before)
        #expect(try await estate.heirOpens())
        #expect(try await estate.access().isObtainable)
    }

    /// Together they had the key, as the heir has it here.
    @Test func replacedTrusteesFindNoLaterBackup() async throws {
        let estate = try await Estate()
        let wish = AskTrustees.Wish(.take, vault: "papers", nodes: estate.nodes)
        let known = try #require(try await AskTrustees(estate.heir, as: "Mia").run(wish).first { $0.isComplete })
        _ = try await TrustService(estate.service).entrust("papers", to: [estate.nodes[2]], needed: 1, as: "Ada")
        var task = BackupTask([InMemoryTree.path("/home")])
        task.vault = "papers"
        _ = try await estate.service.backup(task) { _ in }
        _ = try await TrustService(estate.service).tend("papers")
        func snapshots(_ offer: VaultOffer) async throws -> Int {
            try await ReadVault(estate.heir, offer, over: InMemoryOwnerCatalog()).find().snapshots.count
        }
        let current = try #require(try await AskTrustees(estate.heir, as: "Mia").run(wish).first { $0.isComplete })
        #expect(try await snapshots(current) == 2)
        #expect(try await snapshots(known) == 1)
    }

    @Test func manySnapshotsDoNotPushAFolderOutOfTheList() async throws {
        let context = try await Estate().service.context
        let (ring, folder) = (try await context.vaults.all(), try #require(try await context.catalog.snapshots().first))
        func list(_ root: (UInt64) -> String) throws -> (snapshots: [Snapshot], omitted: Int) {
            let later = (UInt64(2)...1100).map { number in
                Snapshot(
                    id: .numbered(number), number: number, createdAt: folder.createdAt.advanced(by: .seconds(number)),
                    label: "", host: "", base: Array(root(number).utf8), roots: [.base], manifest: folder.manifest,
                    files: 0, directories: 0, bytes: 0, problems: 0)
            }
            let encoded = VaultList.encode("papers", of: ring, [folder] + later)
            return (try VaultList(encoded: encoded.bytes).snapshots, encoded.omitted)
        }
        let (versions, objects) = (try list { _ in "/notes" }, try list { "/objects/\($0)" })
        #expect(versions.snapshots.last?.id == folder.id && versions.snapshots.first?.id == .numbered(1100))
        #expect(versions.omitted == 0 && objects.omitted == 1100 - 1024 && objects.snapshots.last?.id == folder.id)
    }

    @Test func aJobsOnlyCardNeverGetsTheKey() async throws {
        let estate = try await Estate()
        #expect(try await estate.heirOpens())
        var restricted = estate.entitlement
        restricted.isJobsOnly = true
        try await estate.service.propose([.entitled(vault: "papers", restricted)])
        try await TrustService(estate.service).tendTrusts()
        let wish = AskTrustees.Wish(.take, vault: "papers", nodes: estate.nodes)
        #expect(try await AskTrustees(estate.heir, as: "Mia").run(wish).isEmpty, "jobs-only-card-gets-key")
    }

    @Test func trusteesThatNeverConfirmAreRolledBack() async throws {
        let estate = try await Estate()
        estate.failing.value = [estate.nodes[2]]
        await #expect(throws: HandoverError.self) {
            try await TrustService(estate.service).entrust(
                "papers", to: [estate.nodes[0], estate.nodes[2]], needed: 2, as: "Ada")
        }
        #expect(try await estate.trustees() == [estate.nodes[0], estate.nodes[1]])
        #expect(try await estate.heirOpens())
        #expect(try await estate.access().isObtainable)
    }

    @Test func anInterruptedHandoverKeepsTheOldTrusteesUntilTheNewOnesConfirm() async throws {
        let estate = try await Estate()
        let (service, next) = (estate.service, estate.nodes[2])
        estate.deaf.value = [next]
        let record = try await GiveDeeds(service.context).newTrust(of: "papers", to: [next], needed: 1, as: "Ada")
        try await service.propose([.trustMade(record)])
        #expect(try await TrustService(service).tend("papers").untold == [estate.nodes[0], estate.nodes[1]])
        _ = try await service.prune(isDry: false) { _ in }
        _ = try await service.release()
        #expect(try await estate.heirOpens())

        estate.deaf.value = []
        #expect(try await TrustService(service).tend("papers").untold.isEmpty)
        #expect(try await estate.heirOpens())
        estate.deaf.value = [next]
        #expect(try await !estate.heirOpens())
    }

    @Test func accessFollowsWhatTrusteesConfirm() async throws {
        let estate = try await Estate()
        let service = estate.service
        #expect(
            try await TrustService(service).keyAccess() == [
                KeyAccess(vault: "papers", person: "Mia", needed: 2, available: 2, problem: nil)
            ])
        let forecast = try await service.extensionFacts(without: [estate.trustees()[0]])
        #expect(forecast.keys.map(\.available) == [1] && !forecast.keys[0].isObtainable)
        // A recovered machine has the same custody log, and has heard from no trustee.
        let recovered = OwnerService(
            service.context, tree: service.tree, extensions: ExtensionList([SharingExtension()]))
        #expect(try await TrustService(recovered).keyAccess().map(\.isObtainable) == [false])

        try await service.rotate("papers") { _ in }
        #expect(try await !estate.access().isObtainable)
        try await TrustService(service).tendTrusts()
        #expect(try await estate.access().isObtainable)

        _ = try await service.giveUp([estate.nodes[1]])
        #expect(try await estate.access().available == 1)
        #expect(try await !estate.access().isObtainable)
    }

    @Test func theListOfAVaultHasAsManyCopiesAsTheStrongestSet() async throws {
        let estate = try await Estate { $0.quorum = 1 }
        var settings = estate.service.context.settings
        settings.strongestCopies = 3
        let context = estate.service.context.with(settings)
        func wantedCopies(_ fact: CustodyFact?) async throws -> [Int] {
            try await context.catalog.chunks(fact?.reference?.chunks.map(\.id) ?? []).values.map(\.quorum)
        }
        let published = try await context.catalog.lastLeaf(of: .vaultListed, about: "papers")?.entry().fact
        #expect(try await wantedCopies(published) == [1])
        try await RaiseRedundancy(context).runForHistory()
        #expect(try await wantedCopies(published) == [3])

        var task = BackupTask([InMemoryTree.path("/home")])
        task.vault = "papers"
        _ = try await estate.service.backup(task) { _ in }
        let record = try await TrustService(estate.service).requiredTrust(of: "papers").record
        let next = try await ListVault(context).place(record)
        #expect(next != published)
        #expect(try await wantedCopies(next) == [3])
    }

    @Test func aKeyIsUnobtainableWhileTheListOfItsVaultCannotBeFound() async throws {
        let estate = try await Estate { $0.quorum = 1 }
        let (service, holder) = (estate.service, try #require(try await estate.listHolders().first))
        var saved = try #require(try TrustService(service).trusts.confirmation(of: "papers"))
        #expect(saved.pointerKeepers == [holder])

        saved.pointerKeepers = []
        try TrustService(service).trusts.resume(["papers": saved]) { _ in }
        #expect(try await estate.access().problem?.contains("readers can find") == true)
        try await TrustService(service).tendTrusts()
        #expect(try await estate.access().isObtainable)

        let other = try #require(estate.nodes[..<3].first { $0 != holder })
        _ = try await TrustService(service).entrust("papers", to: [other], needed: 1, as: "Ada")
        _ = try await service.giveUp(try await estate.listHolders())
        #expect(try await !estate.access().isObtainable)
    }

    @Test func confirmationsDoNotSurviveARootRotation() async throws {
        let estate = try await Estate()
        let (old, saved) = try (estate.service.context, TrustService(estate.service).trusts.confirmation(of: "papers"))
        let keys = try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: 5, count: OwnerKeys.rootCount)))
        _ = try await estate.service.changeRoot(to: keys) { _ in }
        let context = OwnerContext(
            keys: keys, catalog: old.catalog, fabric: estate.fabric.owner(), time: old.time, entropy: old.entropy,
            settings: old.settings, ownNode: nil)
        let service = OwnerService(context, tree: estate.service.tree, extensions: ExtensionList([SharingExtension()]))
        try TrustService(service).trusts.resume(["papers": try #require(saved)]) { _ in }
        #expect(try await TrustService(service).keyAccess().map(\.isObtainable) == [false])
        try await TrustService(service).tendTrusts()
        #expect(try await TrustService(service).keyAccess().map(\.isObtainable) == [true])
        #expect(try await estate.heirOpens())
    }

    @Test func aRequestStaysKnownWhileItsTrusteesAreSilent() async throws {
        let estate = try await Estate(delay: .seconds(86_400))
        #expect(try await !estate.heirOpens())
        try await TrustService(estate.service).tendTrusts()
        estate.deaf.value = Set(estate.nodes)
        try await TrustService(estate.service).tendTrusts()
        #expect(try TrustService(estate.service).trusts.requests.map(\.entitlement.name) == ["Mia"])
        #expect(try TrustService(estate.service).trusts.silent.count == 2)
        #expect(try await estate.access().available == 0)
    }

    @Test(.timeLimit(.minutes(10))) func aRequestFindsTrusteesThatJoinedSinceTheLastRollCall() async throws {
        let estate = try await Estate()
        let now = estate.time.now
        // Mia's catalog knows only the third holder, which has no deed.
        let host = try NodeKeys(secret: SecretBytes(copying: [UInt8](repeating: 3, count: 32)))
        let known = KnownNode(id: host.id, agreementKey: host.agreementKey, label: "", lastSeen: now)
        try await estate.heir.catalog.saw([known])
        let mia = OwnerService(estate.heir, tree: InMemoryTree(), extensions: ExtensionList([SharingExtension()]))
        let unused = Failure(.notFound, "this node has no such part")
        var node = NodeServices(
            node: .numbered(9), dataDirectory: "/d", isRunning: true, owner: { mia },
            openTarget: { (_, _) throws(TreeError) in throw TreeError(.failed, unused.message) },
            openScratch: { (_, _) throws(TreeError) in throw TreeError(.failed, unused.message) },
            openStream: { _ in InMemoryTree() }, openStore: { _ in throw unused }, holderStatus: { nil },
            machineStatus: { MachineStatus() })
        node.host = "Mia"
        let trustees = [
            Member(name: "attic", node: estate.nodes[0], login: Bytes32(), joined: now),
            Member(name: "cellar", node: estate.nodes[1], login: Bytes32(), joined: now),
        ]
        node.friends.learn(
            Roster(number: 1, issued: now, host: host.id, hostName: "hub", addresses: [], members: trustees))
        let offers = try await node.perform(AskForVaultRequest("papers")) { _ in }
        #expect(offers.map(\.vault) == ["papers"])
        // Holders stop with the estate.
        withExtendedLifetime(estate) {}
    }

    @Test func aPartThatIsGivenJustBeforeANewDeedIsStillReported() async throws {
        let estate = try await Estate()
        #expect(try await estate.heirOpens())
        // The second half of a veto, as if Mia had come after the owner last asked.
        var vetoed = estate.entitlement
        vetoed.changes += 1
        try await estate.service.propose([.entitled(vault: "papers", vetoed)])
        try await TrustService(estate.service).tendTrusts()
        #expect(try await TrustService(estate.service).keyDisclosures().map(\.person) == ["Mia"])
    }
}
