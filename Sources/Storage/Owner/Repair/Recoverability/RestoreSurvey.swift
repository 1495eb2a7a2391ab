import QuloudCore

/// Gathers the facts for a `RestoreOutlook` from the catalog. It never uses the network.
package struct RestoreSurvey: Sendable {
    private let context: OwnerContext
    package let counter: CopyCounter

    private let hasUnusableCopies: Bool
    private var shared = RestoreOutlook.Facts()

    /// - Parameters:
    ///   - gone: holders to treat as offline.
    ///   - head: the oldest that leads to the data in question; by default the newest.
    package init(_ context: OwnerContext, without gone: Set<NodeID> = [], since head: HeadRecord? = nil) async throws {
        let summary = try await context.catalog.summary()
        var holders = HolderStates(summary, in: context)
        holders.offline.formUnion(gone)
        self.context = context.with(context.policy.offline)
        counter = CopyCounter(self.context, holders: holders)

        hasUnusableCopies = (summary.byNode + summary.stores.map(\.holder)).contains {
            $0.replicas.suspect > 0 || $0.replicas.counting > 0 && holders.offline.contains($0.node.id)
        }
        shared.index = try await counter.historyCensus(since: head)
        shared.hasOffSiteHolder = holders.hasOffSiteHolder
        shared.hasExpiredLeases = try await RenewLeases(context).ended(atMost: 1) > 0
    }

    package func census(of snapshot: Snapshot) async throws -> SnapshotCensus { try await census(of: [snapshot]) }

    /// - Parameter snapshots: at least one. They are counted as one, and all are read again when one changes.
    package func census(of snapshots: [Snapshot]) async throws -> SnapshotCensus {
        do {
            return try await SnapshotTally.census(of: snapshots, in: context, counter.holders)
        } catch  where error is ChunkUnavailable || error is ManifestError {
            var census = try await SnapshotTally.census(of: [], in: context, counter.holders)
            census.isExact = false
            // A restore has to fetch the manifest, too.
            census.content.add(try await counter.census(of: snapshots.map(\.manifest)))
            return census
        }
    }

    /// The chunks of all snapshots, however old. Empty while every stored copy is within reach, which saves the count.
    package func censusDuringOutage() async throws -> CopyCensus {
        guard hasUnusableCopies else { return [:] }
        return try await SnapshotTally.census(of: [], in: context, counter.holders).content
    }

    /// - Parameter index: what leads from the history to the content.
    package func facts(content: CopyCensus, index: CopyCensus = [:]) -> RestoreOutlook.Facts {
        var facts = shared
        facts.content = content
        facts.index.add(index)
        return facts
    }

    /// Calls `body` for each file of a snapshot that the online holders could not restore.
    /// - Parameters:
    ///   - reader: may fetch a manifest that the catalog does not keep.
    ///   - isIndexLost: nothing leads to the snapshot any more, so that every file is lost.
    package func unrestorableFiles(
        of snapshot: Snapshot, _ reader: ManifestReader, isIndexLost: Bool, _ body: (TreePath, _ size: Int64) -> Void
    ) async throws {
        var file: (path: TreePath, size: Int64)?
        // Hashes take less memory than paths, and are enough to recognise the further names of a lost file.
        var lost: Set<Int> = []
        try await reader.records(of: snapshot) { records in
            let counts = try await counter.counts(of: records.flatMap { $0.segments.map(\.chunk.id) })
            for record in records {
                if case .file(let path, _, let size, _) = record {
                    file = (path, size)
                } else if record.path != nil {
                    file = nil
                }
                if case .hardLink(let path, let original) = record, lost.contains(original.hashValue) { body(path, 0) }
                guard let found = file,
                    isIndexLost || record.segments.contains(where: { counts[$0.chunk.id]?.isRestorable != true })
                else { continue }
                lost.insert(found.path.hashValue)
                body(found.path, found.size)
                file = nil
            }
        }
    }
}
