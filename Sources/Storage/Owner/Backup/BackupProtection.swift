import QuloudCore

/// The last step of a backup: brings chunks that were stored earlier up to its redundancy, and assesses the snapshot.
struct BackupProtection: Sendable {
    struct Result: Sendable {
        let chunksBelowQuorum: Int
        /// The most replicas or pieces that one of those chunks lacks.
        let mostLacking: Int
        let outlook: RestoreOutlook
        let offlineHolders: Set<NodeID>
        /// The run's summary, with what this step has added.
        var placement = PlacementSummary()
    }

    private let context: OwnerContext
    private let tree: any SourceTree
    private let unconfirmed: Set<NodeID>
    private let turn: Turn
    private let observer: Observer

    /// - Parameter unconfirmed: holders whose copies do not count, because they could not be asked.
    init(
        _ context: OwnerContext, tree: any SourceTree, without unconfirmed: Set<NodeID>, turn: Turn = .unshared,
        observer: @escaping Observer
    ) {
        self.turn = turn
        (self.context, self.tree, self.unconfirmed, self.observer) = (context, tree, unconfirmed, observer)
    }

    func complete(_ snapshot: Snapshot, _ head: HeadRecord, after placement: PlacementSummary) async throws -> Result {
        try await RaiseRedundancy(context).run([snapshot])
        try await RaiseRedundancy(context).runForHistory()
        if context.stores.writable.contains(where: { $0.status.writability.value == .writable }) {
            try await FillStores(context, tree: tree, turn: turn, observer: observer).run(retriesFailed: false)
        }
        var result = try await assess(snapshot, head)
        let lackingBefore = result.mostLacking
        // If new chunks found too few holders, earlier ones would not find more.
        if result.chunksBelowQuorum > 0 && placement.partial == 0 && placement.peerProblem == nil
            || result.outlook.needsOffSiteCopies
        {
            try await repair()
            result = try await assess(snapshot, head)
        }
        result.placement = placement
        // A problem with the peers is over only if they have taken replicas since.
        if result.chunksBelowQuorum > 0, placement.peerProblem == nil || result.mostLacking < lackingBefore {
            result.placement.raiseFewest(to: context.settings.places - result.mostLacking)
        }
        if result.outlook.isTooWeak {
            let text =
                "some of this data was erasure-coded earlier and survives the loss of "
                + "\(Wording.count(max(result.outlook.storedSpareHolders, 0), "holder")) instead of "
                + "\(context.settings.spare); run `quloud convert` to upload it again"
            observer(.note(Note(.placingWeaker, text)))
        }
        return result
    }

    private func assess(_ snapshot: Snapshot, _ head: HeadRecord) async throws -> Result {
        let survey = try await RestoreSurvey(context, without: unconfirmed, since: head)
        let census = try await survey.census(of: snapshot)
        let facts = survey.facts(content: census.content, index: census.manifest)
        let below = try await belowQuorum(snapshot, head)
        return Result(
            chunksBelowQuorum: below.count, mostLacking: below.mostLacking,
            outlook: RestoreOutlook(facts, wanting: context.settings),
            offlineHolders: survey.counter.holders.offline.intersection(try await context.holdingNodes()))
    }

    /// How many chunks that the snapshot, or the way to it, needs are on too few nodes. What others lost is no fault of this one.
    private func belowQuorum(_ snapshot: Snapshot, _ head: HeadRecord) async throws -> (count: Int, mostLacking: Int) {
        guard context.settings.owedByPeers > 0 else { return (0, 0) }
        guard try await !context.catalog.chunksBelowQuorum(after: nil, limit: 1).isEmpty else { return (0, 0) }
        var wanted = WantedChunks(context)
        try await wanted.add(snapshot)
        try await wanted.add(head)
        var (count, mostLacking) = (0, 0)
        for try await page in context.catalog.pagesBelowQuorum(of: 256) {
            // Content that a set without members shares with another set is owed to that one.
            let own = page.filter { context.settings.reach.includesMembers || $0.purpose == .metadata }
            let numbers = try await context.catalog.numbers(of: own.map(\.id))
            for chunk in own where numbers[chunk.id].map(wanted.contains) == true {
                count += 1
                mostLacking = max(mostLacking, chunk.quorum - chunk.liveReplicas)
            }
        }
        return (count, mostLacking)
    }

    /// A run that was interrupted leaves chunks on fewer nodes than wanted, and this one found them known.
    private func repair() async throws {
        do {
            _ = try await Heal(context, tree: tree, turn: turn, observer: observer).run()
        } catch let error as CatalogError {
            throw error
        } catch {
            try Task.checkCancellation()
            observer(
                .note(
                    Note(
                        .placingBehind,
                        "some data from earlier backups still has too few replicas: "
                            + context.explain(error).message
                    )))
        }
    }
}
