import QuloudCore

/// Restores a snapshot, or paths in it: every chunk from any holder that has it, verified before it is used.
package struct Restore: Sendable {
    private let context: OwnerContext
    private let target: any RestoreTree
    private let observer: Observer
    private let namedMax: Int
    private let accounts: AccountMap
    private let place: SystemPath?
    var orphans = OrphanLinks()

    /// - Parameter namedMax: paths that are named of those that could not be restored, and of those that are not in all as they
    ///   were saved.
    package init(
        _ context: OwnerContext, target: any RestoreTree, observer: @escaping Observer, namedMax: Int = 100,
        accounts: AccountMap = AccountMap(), place: SystemPath? = nil
    ) {
        self.accounts = accounts
        self.place = place
        self.context = context
        self.namedMax = namedMax
        self.target = target
        self.observer = observer
    }

    /// Whether an entry is left out because a newer snapshot has replaced or deleted it.
    package typealias Superseded = @Sendable (TreePath, _ isFolder: Bool) async -> Bool

    /// - Parameter select: paths of the snapshot; all of it when empty.
    package func run(
        _ snapshot: Snapshot, select: [TreePath], without superseded: Superseded? = nil, filter: RestoreFilter? = nil
    ) async throws -> RestoreProgress {
        try await compareClocks()
        return try await TransferProgress.showing(
            RestoreProgress(), context.limits, context.time, to: observer, report: { $1(.restore($0)) }
        ) { progress in
            try await run(snapshot, select: select, without: superseded, filter: filter, progress)
        }
    }

    private func run(
        _ snapshot: Snapshot, select: [TreePath], without superseded: Superseded?, filter: RestoreFilter?,
        _ progress: ProgressMeter<RestoreProgress>
    ) async throws -> RestoreProgress {
        let isWhole = select.isEmpty && filter == nil
        if isWhole {
            progress.update {
                $0.totalFiles = snapshot.files
                $0.totalBytes = snapshot.bytes
                $0.isCounted = true
            }
        }
        context.destinations.update { $0.forgetIdleDownloadPaces() }
        let fetcher = ChunkFetcher(context)
        let fetches = WorkQueue<AwaitedSlice.Fetch>()
        let remarks = RestoreRemarks(namedMax: namedMax, place: place, note: { [observer] in observer(.note($0)) })
        let writer = RestoreWriter(target: target, progress: progress, remarks: remarks)
        let reader = RestoreReader(
            selection: select.isEmpty ? snapshot.roots : select, superseded: superseded, filter: filter,
            isCounted: isWhole,
            target: target,
            gate: ByteGate(capacity: context.settings.memoryMax),
            cacheSize: SliceCache.capacity(within: context.settings.memoryMax), fetches: fetches, writer: writer,
            orphans: orphans
        ) { [context] in try await ManifestReader(context).segments(of: $0, in: snapshot) }
        try await withThrowingTaskGroup(of: Duration?.self) { group in
            group.addTask {
                try await read(snapshot, select.isEmpty ? [.base] : select, with: reader)
                progress.update { $0.isCounted = true }
                fetches.close()
                writer.close()
                return nil
            }
            group.addTask {
                try await writer.work()
                return nil
            }
            var window = FetchWindow()
            var fetching = window.width
            for _ in 0..<fetching { group.addTask { try await fetch(from: fetches, with: fetcher) } }
            // Not `waitForAll`: that waits for the others, too, when one has failed and nobody stops them.
            for try await took in group {
                // A stage that ended, or a fetch that found no more chunks, is not followed by another.
                guard let took else { continue }
                window.note(took)
                fetching -= 1
                while fetching < window.width {
                    fetching += 1
                    group.addTask { try await fetch(from: fetches, with: fetcher) }
                }
            }
        }
        progress.finish()
        return progress.value
    }

    /// Nothing is risked by reading with the time of others; with a time of its own, nobody answered.
    private func compareClocks() async throws {
        if context.clock.finding == .unknown {
            let discovery = Discovery(context.with(context.policy.restoring))
            _ = try await context.client.askingPeers { try await discovery.holders(expecting: discovery.expected()) }
        }
        if let note = context.clock.warning("restoring") { observer(.note(note)) }
    }

    private func read(_ snapshot: Snapshot, _ paths: [TreePath], with reader: RestoreReader) async throws {
        try await reader.begin(isGuest: context.isReader)
        let manifest = ManifestReader(context)
        try await reader.catchingUp {
            try await manifest.records(of: snapshot, around: paths) { try await reader.read(accounts.apply(to: $0)) }
        }
        try await reader.finish()
        while case let wanted = await reader.orphanLinks, !wanted.isEmpty {
            try await reader.catchingUp {
                try await manifest.records(of: snapshot, around: Array(wanted.keys)) {
                    try await reader.readOriginals(accounts.apply(to: $0), wanted: wanted)
                }
            }
            guard try await reader.endOriginals() else { break }
            try await manifest.records(of: snapshot, around: paths) { try await reader.findOrphans(in: $0) }
        }
        try await reader.finishOriginals()
    }

    /// Fetches the next chunk. How long that took; nil when there are no more. A chunk that cannot be had concerns its files
    /// alone; a broker that stays away ends the restore, unless some holder is linked.
    private func fetch(from queue: WorkQueue<AwaitedSlice.Fetch>, with fetcher: ChunkFetcher) async throws -> Duration?
    {
        guard let (order, room) = await queue.take().first else { return nil }
        defer { withExtendedLifetime(room) {} }
        let start = context.time.uptime
        do {
            order.deliver(.success(try await fetcher.open(order.ref)))
        } catch {
            let unasked = await fetcher.context.client.unasked(after: error)
            if unasked == .somePeers {
                let reason = "no directly linked holder returned it, and the others cannot be asked: \(error)"
                order.deliver(.failure(ChunkUnavailable(chunk: order.ref.id, attempts: [reason])))
            } else {
                order.deliver(.failure(error))
            }
            if unasked == .allPeers { throw error }
        }
        return context.time.uptime - start
    }
}
