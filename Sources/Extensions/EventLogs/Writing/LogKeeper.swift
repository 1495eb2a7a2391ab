import QuloudCore
import QuloudOwner

/// Brings events that wait to holders, and their batches into the custody log.
package struct LogKeeper: Sendable {
    let context: OwnerContext
    let spool: any LogSpool
    private let rules: LogRules
    let reader: BatchReader

    package init(_ context: OwnerContext, _ spool: any LogSpool, _ rules: LogRules) {
        var settings = context.settings
        // A recovery finds chunks that lie in pieces by the manifests that name them.
        settings.pieces = nil
        (self.context, self.spool, self.rules) = (context.with(settings), spool, rules)
        reader = BatchReader(context, spool)
    }

    /// Whether there is anything to do.
    package func isDue() async throws -> Bool {
        let now = context.time.now
        if try await spool.logs().contains(where: { rules.isDue($0, now: now) }) { return true }
        if try await !spool.unrecorded(limit: 1).isEmpty { return true }
        return try await !held(strays()).isEmpty
    }

    /// Everything that waits goes together: each step makes a new head, and the more comes at a time, the fewer there are. One run at a time.
    /// - Parameter logs: only these, whether they are due or not; `nil` for all that are due.
    /// - Returns: how many batches came into the custody log.
    package func run(only logs: Set<LogName>? = nil) async throws -> Int {
        try await learn()
        // Of logs whose batches a recovery could not read yet nobody knows how many there are: events wait.
        guard try await context.catalog.custody().missing.isEmpty else { throw CustodyError.unlearnt }
        let adopted = try await adoptStrays()
        let now = context.time.now
        for log in try await spool.logs() where logs?.contains(log.name) ?? rules.isDue(log, now: now) {
            try await close(log)
        }
        var count = 0
        while true {
            let batches = try await spool.unrecorded(limit: Self.stepMax)
            // One that is damaged stays, and holds up no other.
            let recorded = batches.isEmpty ? 0 : try await record(batches)
            count += recorded
            if let damaged = batches.first, recorded == 0 {
                throw LogError.damaged(LogDamage(of: damaged.entry, .batch(.spool)))
            }
            guard batches.count == Self.stepMax else { break }
        }
        try await settle(adopted)
        try await spool.shrink(to: rules.keepMax, closedBefore: now.advanced(by: .zero - rules.keepFor))
        return count
    }
    static let stepMax = 512

    func close(_ log: SpooledLog) async throws {
        var (number, after) = (log.batches, log.batched)
        while after < log.last {
            let waiting = try await spool.waiting(in: log.name, after: after, bytes: rules.bytes) ?? []
            let events = waiting.map(\.whole)
            guard !events.isEmpty else { return }
            number += 1
            let batch = EventBatch(
                log: log.name, number: number,
                events: Array(events.prefix(EventBatch.fitting(events, into: rules.bytes))))
            try await spool.close(
                SpooledBatch(entry: batch.entry(), seen: batch.seen, closedAt: context.time.now),
                content: BatchReader.packed(batch))
            after += UInt64(batch.events.count)
        }
    }

    /// Each step may be repeated: a batch makes the same chunk again, and an entry is proposed once.
    private func record(_ batches: [SpooledBatch]) async throws -> Int {
        // A recovery, or a pruning before the history named them, may have forgotten chunks that were placed.
        // Those that were placed before a rotation are placed again, under the new keys.
        let epoch = try await context.vaults.all().current(KeyRing.usual)?.id
        let there = try await held(batches.map(\.entry).filter { $0.chunks.allSatisfy { $0.epoch == epoch } })
        let placed = try await place(batches.filter { !there.contains($0.entry) })
        try await spool.note(placed: placed.map(\.entry))
        let all = (batches.filter { there.contains($0.entry) } + placed).sorted {
            ($0.entry.name, $0.entry.number) < ($1.entry.name, $1.entry.number)
        }
        guard !all.isEmpty else { return 0 }
        try await write(all.map { CustodyEntry(.logBatch($0.entry), at: $0.closedAt) })
        return all.count
    }

    /// Those that holders have, as far as the catalog knows.
    func held(_ batches: [LogBatch]) async throws -> Set<LogBatch> {
        guard !batches.isEmpty else { return [] }
        let known = try await context.catalog.chunks(batches.flatMap(\.chunks).map(\.id))
        return Set(batches.filter { !$0.chunks.isEmpty && $0.chunks.allSatisfy { known[$0.id]?.isThere == true } })
    }

    /// Brings entries into the custody log, with a head that holders get.
    func write(_ entries: [CustodyEntry]) async throws {
        try await context.catalog.propose(entries)
        let written = try await HistoryWriter(context).write(.keep)
        try await learn()
        _ = try await HeadKeeper(context).spread(written.head)
    }

    /// Returns those that are whole, with their chunks.
    func place(_ batches: [SpooledBatch]) async throws -> [SpooledBatch] {
        guard !batches.isEmpty else { return [] }
        let run = try await PlacingRun(
            context, vault: try await context.vaults.current(KeyRing.usual),
            progress: ProgressMeter(BackupProgress(), time: context.time) { _ in })
        let (placed, _) = try await run.placing { [reader] in
            var slots: [(SpooledBatch, ChunkSlot)] = []
            for batch in batches {
                guard let content = try await reader.any(batch.entry) else { continue }
                slots.append((batch, try await run.stage.submit(content.encoded[...], source: [], purpose: .data)))
            }
            var placed: [SpooledBatch] = []
            for (batch, slot) in slots { placed.append(batch.placed(in: try await slot.value().ref)) }
            return placed
        }
        return placed
    }

    /// Lets go of whole batches that were closed before that moment: nothing that came later goes, whatever time events say of themselves. Holders
    /// are told once `Prune` finds that nobody wants the chunks.
    package func trim(_ name: LogName, before moment: Timestamp) async throws {
        try await learn()
        guard try await context.catalog.custody().missing.isEmpty else { throw CustodyError.unlearnt }
        guard let log = try await spool.log(name) else { throw LogError.unknown(name) }
        try await settle(try await lostStrays(of: name).filter { $0.times.upperBound < moment })
        var (first, after) = (log.trimmedBefore, log.trimmedBefore)
        search: while after < log.batched {
            let found = try await spool.batches(for: LogQuery(name), after: after, limit: Self.stepMax)
            for batch in found.batches {
                guard batch.closedAt < moment, !batch.entry.chunks.isEmpty else { break search }
                first = batch.entry.events.upperBound + 1
            }
            after = max(found.upTo, after + 1)
        }
        guard first > log.trimmedBefore else { return }
        try await write([CustodyEntry(.logTrimmed(name: name.text, before: first), at: context.time.now)])
    }
}

extension SpooledBatch {
    fileprivate func placed(in chunk: ChunkRef) -> SpooledBatch {
        let entry = LogBatch(
            name: entry.name, number: entry.number, events: entry.events, times: entry.times, root: entry.root,
            chunks: [chunk])
        return SpooledBatch(entry: entry, seen: seen, closedAt: closedAt)
    }
}

extension WaitingEvent {
    /// The event; one that was changed since it came is replaced by a word about that, so that it does not hold up the others, and nobody takes it
    /// for what was appended.
    var whole: LogEvent {
        guard event.leaf != leaf else { return event }
        return LogEvent(
            number: event.number, receivedAt: event.receivedAt, happenedAt: event.happenedAt,
            text: Array("{\"quloud\":\"event \(event.number) was changed before it went to holders\"}".utf8))
    }
}
