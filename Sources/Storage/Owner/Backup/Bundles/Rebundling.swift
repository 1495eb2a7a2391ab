import QuloudCore

/// The bundles that one backup empties, and the account that pays for it.
struct Rebundling: Sendable {
    private let context: OwnerContext
    /// nil for a backup that does not take part, such as an import.
    private let series: Series?
    /// As the catalog has it; nil before the first backup.
    private var saved: RebundleAccount?
    private var account = RebundleAccount()
    private var bundles: Set<ChunkID> = []
    /// Those that have replicas.
    private var peers: Set<NodeID> = []

    init(_ context: OwnerContext, of task: BackupTask, named: [SystemPath], tree: any SourceTree) async throws {
        self.context = context
        series = task.checksSource && Checkpoints.areMade(for: task, in: context) ? task.series : nil
        guard let series else { return }
        saved = try await context.observed(RebundleAccount.self, of: series)
        account = saved ?? account
        guard account.isSurveyDue, !task.forcesReading, areDestinationsReady else { return }
        let survey = try await BundleSurvey(context, tree: tree, named: NamedPaths(named))
        if context.settings.reach.includesMembers {
            peers = try await context.holdingNodes().filter { context.kind(of: $0).isPeer }
        }
        let credit = RebundleRule.usable(account.credit, rooms: rooms)
        let chosen = RebundleRule.bundlesToEmpty(
            survey.bundles, credit: credit, gainMin: context.settings.chunkSizes.least)
        if !chosen.isEmpty {
            guard try await doPeersAnswer(), areDestinationsReady else { return }
        }
        bundles = chosen
        account.noteSurvey(ofFiles: survey.files)
    }

    /// Whether an unchanged file is to leave its bundle.
    func moves(_ file: CachedFile?) -> Bool {
        guard !bundles.isEmpty, let file, file.database == nil, let segment = file.onlySegment else { return false }
        return bundles.contains(segment.chunk.id) && areDestinationsReady
    }

    /// - Parameter counts: of the backup, whose uploads are complete.
    func finish(_ counts: BackupProgress) async throws(CatalogError) {
        guard let series else { return }
        var account = account
        // To the first backup, every file is new.
        if saved != nil { account.noteBackup(changed: counts.changedSmallBytes, moved: counts.movedBytes) }
        if account != saved { try await context.keep(account, of: series) }
    }

    private var stores: [KnownStore] {
        context.stores.all.filter { $0.store.role != nil && context.settings.reach.includes(store: $0.id) }
    }

    /// Otherwise a file would leave a bundle that all destinations have for one that some lack.
    private var areDestinationsReady: Bool {
        guard stores.allSatisfy({ $0.writable != nil }) else { return false }
        return peers.union(stores.map(\.id)).allSatisfy { [.ready, .busy].contains(context.destinations[$0].state) }
    }

    private var rooms: [Int64] {
        stores.compactMap(\.room) + peers.compactMap { context.destinations[$0].freeBytes }
    }

    /// A process that has just started knows nothing against a peer that is off.
    private func doPeersAnswer() async throws -> Bool {
        let survey = HeadSurvey(context)
        _ = try await context.client.askingPeers { [peers] in try await survey.ask(peers) }
        return survey.missing(of: peers).isEmpty
    }
}
