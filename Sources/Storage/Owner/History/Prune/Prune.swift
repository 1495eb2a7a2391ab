import QuloudCore

/// What a pruning lets go, or would.
package struct PruneResult: Sendable, Equatable {
    package var chunks = 0
    /// Sealed bytes of these, one copy.
    package var bytes: Int64 = 0
    /// What that is at each node.
    package var byNode: [NodeID: PendingReleases] = [:]
}

package enum PruneError: Error, Sendable, Equatable {
    /// Snapshots whose manifests nobody has given back since a recovery: what they need is not known.
    case unlearnt(Int)
    /// Too few nodes keep the head that tells what was forgotten: a recovery might miss the others' chunks.
    case headUnkept(by: Int, wanted: Int, labels: [NodeID: String], states: [NodeID: String])
    /// A later version wrote a record, which may need chunks that look unused.
    case unknownRecord(String)
}

/// Lets go of chunks that no snapshot needs, one batch after the other: after a crash the next run finds what is left. Nobody may write
/// history or place chunks meanwhile.
package struct Prune: Sendable {
    private let context: OwnerContext
    private let running: Set<String>

    /// - Parameter running: the keys of the series whose backups are between two slices.
    package init(_ context: OwnerContext, running: Set<String> = []) {
        self.context = context
        self.running = running
    }

    /// - Parameters:
    ///   - isDry: changes nothing.
    ///   - dropsUnfinished: also lets go of the chunks that the next backup would otherwise resume from, and asks again
    ///     for copies whose deletion lock a holder may have lifted.
    /// - Throws: `PruneError`, `HistoryError`, `ChunkUnavailable` when a manifest cannot be read.
    package func run(isDry: Bool = false, dropsUnfinished: Bool = false) async throws -> PruneResult {
        try await requireWholeHistory()
        if !isDry, let head = try await context.catalog.head() { try await spread(head) }
        var wanted = WantedChunks(context)
        try await wanted.addHistory()
        try await addUnfinished(to: &wanted, isDry: isDry, dropsStopped: dropsUnfinished)
        var result = PruneResult()
        for try await page in context.catalog.settledPages() {
            try await prune(page.filter { !wanted.contains($0.number) }, isDry: isDry, into: &result)
        }
        // Later chunks may be an interrupted backup's, but not those of event batches. A node that only keeps logs would
        // otherwise never release what it has trimmed or re-encrypted.
        let batches = dropsUnfinished ? [] : try await chunksOfBatches()
        if dropsUnfinished || !batches.isEmpty {
            for try await page in context.catalog.unfinishedPages() {
                let unwanted = page.filter {
                    (dropsUnfinished || batches.contains($0.id)) && !wanted.contains($0.number)
                }
                try await prune(unwanted, isDry: isDry, into: &result)
            }
        }
        if running.isEmpty { try await SettleReach(context).run(isDry: isDry, into: &result) }
        if dropsUnfinished, !isDry {
            for node in try await context.catalog.pendingReleases().keys.sorted() {
                try await context.catalog.hastenReleases(at: node)
            }
        }
        return result
    }

    /// Nothing is deleted on the word of a catalog that may not know all that is needed.
    func requireWholeHistory() async throws {
        let unlearnt = try await context.catalog.unlearnt().count
        guard unlearnt == 0 else { throw PruneError.unlearnt(unlearnt) }
        guard try await context.catalog.custody().isLearnt else { throw CustodyError.unlearnt }
        if let name = try await unknownRecord() { throw PruneError.unknownRecord(name) }
        try await HistoryGuard(context).check()
    }

    private func chunksOfBatches() async throws -> Set<ChunkID> {
        var batches: Set<ChunkID> = []
        for log in try await context.catalog.subjects(of: .logBatch) {
            batches.formUnion(try await context.catalog.entries(.logBatch, about: log).flatMap(\.chunks).map(\.id))
        }
        return batches
    }

    private func addUnfinished(to wanted: inout WantedChunks, isDry: Bool, dropsStopped: Bool) async throws {
        for (series, backup) in try await context.observed(UnfinishedBackup.self).sorted(by: { $0.key < $1.key }) {
            let isAbandoned = dropsStopped || context.time.now.since(backup.savedAt) > UnfinishedBackup.keptFor
            if running.contains(series) || !isAbandoned {
                try await wanted.add(backup, files: context.progressRows(of: series))
            } else if !isDry {
                try await context.dropUnfinishedBackup(of: series)
            }
        }
    }

    private func unknownRecord() async throws(CatalogError) -> String? {
        if let name = try await context.catalog.subjects(of: .extended).first(where: { !ExtensionRecord.isKnown($0) }) {
            return name
        }
        return try await context.catalog.proposals(limit: .max).map(\.entry)
            .first { $0.kind == .extended && !ExtensionRecord.isKnown($0.subject) }?.subject
    }

    /// An older head leads to chunks that go now.
    private func spread(_ head: HeadRecord) async throws {
        // Pruning is how a full holder gets space for the rest.
        try await ListAtPeers(of: head, in: context).complete()
        let copies = try await HeadKeeper(context).spread(head)
        let holding = try await context.holdingNodes()
        let wanted = min(context.settings.copies, holding.count)
        guard copies.kept.count < wanted else { return }
        let lacking = holding.subtracting(copies.kept)
        let profiles = await Greeting(context).ask(lacking.sorted())
        var (labels, states) = ([NodeID: String](), [NodeID: String]())
        for node in try await context.catalog.nodes() where lacking.contains(node.id) {
            labels[node.id] = node.label
            states[node.id] = state(of: node.id, saying: profiles[node.id])
        }
        throw PruneError.headUnkept(by: copies.kept.count, wanted: wanted, labels: labels, states: states)
    }

    /// Completes "NAME is", for a holder that has not taken the head.
    private func state(of node: NodeID, saying profile: NodeProfile?) -> String {
        guard let profile else {
            let record = context.destinations[node]
            guard record.state == .refused, let cause = record.cause else { return "offline" }
            return "out of reach: \(cause.message)"
        }
        guard profile.worksWith(.own) else { return "on version \(profile.version), which has another protocol" }
        let isFull = profile.store.limit == .disk || context.destinations[node].state == .full
        return profile.store.trouble ?? (isFull ? "full" : "online, but has not stored it")
    }

    private func prune(_ chunks: [NumberedChunk], isDry: Bool, into result: inout PruneResult) async throws {
        try Task.checkCancellation()
        guard !chunks.isEmpty else { return }
        result.chunks += chunks.count
        result.bytes += chunks.reduce(0) { $0 + Int64($1.sealedSize) }
        let pieces = try await context.catalog.pieces(of: chunks.map(\.id)).values.joined()
        let held = chunks.map { ($0.id, $0.sealedSize) } + pieces.map { ($0.id, $0.sealedSize) }
        let replicas = try await context.catalog.replicas(of: held.map(\.0))
        for (id, size) in held {
            for replica in replicas[id, default: []] where replica.state.counts {
                result.byNode[replica.node, default: PendingReleases()].copies += 1
                result.byNode[replica.node, default: PendingReleases()].bytes += Int64(size)
            }
        }
        if !isDry { try await context.catalog.letGo(chunks.map(\.id)) }
    }
}

extension ReleaseCatalog {
    /// The chunks up to the newest snapshot.
    func settledPages() -> Pages<NumberedChunk, CatalogError> {
        Pages { (last) async throws(CatalogError) in try await chunks(numberedAfter: last?.number ?? 0, limit: 512) }
    }

    /// Those that came after it.
    func unfinishedPages() -> Pages<NumberedChunk, CatalogError> {
        Pages { (last) async throws(CatalogError) in
            try await unfinishedChunks(numberedAfter: last?.number ?? 0, limit: 512)
        }
    }
}

extension PruneError: PeerError {
    package func explain(naming name: (NodeID) -> String?) -> Failure {
        switch self {
        case .unknownRecord(let record): return .needsNewerVersion("pruning a history with a \"\(record)\" record")
        case .unlearnt(let count):
            return Failure(
                .partly,
                "cannot prune: \(Wording.count(count, "snapshot has", "snapshots have")) not been fully "
                    + "recovered yet; nothing was deleted",
                hint: "\(Wording.connectAll) and run `quloud repair`, or forget those snapshots"
            )
        case .headUnkept(let copies, let wanted, let labels, let states):
            let causes = states.map { "\(Self.names(of: [$0: labels[$0] ?? ""], name).joined()) is \($1)" }
            return Failure(
                .partly,
                "cannot prune: the newest catalog head is on only \(copies) of \(Wording.count(wanted, "holder")) "
                    + "(\(causes.sorted().joined(separator: "; "))); nothing was deleted",
                hint: states.values.allSatisfy { $0 == "offline" }
                    ? "prune again when more holders are online"
                    : "run `quloud status` on those machines, and prune again when they are online and have space")
        }
    }
}
