import QuloudCore
import QuloudCrypto
import QuloudOwner

/// What the history says of logs, and what becomes of events that it says nothing of.
extension LogKeeper {
    /// Looks through what is new in the custody log. After a recovery that is everything, once all of it could be read.
    package func learn() async throws {
        guard try await context.catalog.custody().missing.isEmpty else { return }
        let known = try await spool.logs()
        let named = try await context.catalog.subjects(of: .logBatch).compactMap { try? LogName($0) }
        for name in Set(named + known.map(\.name)).sorted() {
            let first = try await context.catalog.firstEvent(of: name.text)
            if let log = known.first(where: { $0.name == name }),
                try await !isAsLearnt(log) || log.trimmedBefore > first
            {
                try await spool.doubt(name)
            }
            while try await !anchor(name) { try Task.checkCancellation() }
            try await learn(name)
            if try await spool.log(name)?.trimmedBefore ?? first < first { try await spool.trim(name, before: first) }
        }
    }

    /// Whether the custody log has the last batch still that was learnt. A recovery may have found an older one, or one that another machine wrote.
    private func isAsLearnt(_ log: SpooledLog) async throws -> Bool {
        guard log.learnt > 0 else { return true }
        let index = log.learnt - 1
        guard
            let leaf = try await context.catalog.leaves(
                of: .logBatch, about: log.name.text, from: index, limit: 1
            ).first, leaf.index == index, case .logBatch(let batch) = try leaf.entry().fact
        else { return false }
        if batch.events.upperBound < log.trimmedBefore { return true }
        return try await spool.batch(with: batch.events.lowerBound, in: log.name)?.entry.root == batch.root
    }

    /// A spool in doubt that has let go of its first batches knows its numbers to be right only if the history has the first that it kept.
    /// - Returns: false when somebody else changed the log meanwhile.
    private func anchor(_ name: LogName) async throws -> Bool {
        guard let log = try await spool.log(name), log.learnt == 0, log.batches > 0 else { return true }
        if let first = try await spool.batches(for: LogQuery(name), after: 0, limit: 1).batches.first?.entry {
            if first.number == 1 { return true }
            if try await context.catalog.roots(of: name.text).contains(first.root) { return true }
        }
        return try await restart(log, from: 1, learning: [])
    }

    private func learn(_ name: LogName) async throws {
        let known = try await spool.log(name)
        var start = known?.learnt ?? 0
        while true {
            let leaves = try await context.catalog.leaves(
                of: .logBatch, about: name.text, from: start, limit: Self.stepMax)
            guard let last = leaves.last else { return }
            let batches = try leaves.compactMap { leaf -> SpooledBatch? in
                let entry = try leaf.entry()
                // What was let go of does not come back.
                guard case .logBatch(let batch) = entry.fact, batch.events.upperBound >= known?.trimmedBefore ?? 0
                else { return nil }
                return SpooledBatch(entry: batch, seen: SeenValues(bits: []), closedAt: entry.at)
            }
            while try await !makeWay(for: batches, in: name) { try Task.checkCancellation() }
            start = last.index + 1
            try await spool.learn(batches, of: name, upTo: start)
        }
    }

    /// An old disk may have given numbers to events that are others' in the history.
    /// - Returns: false when somebody else changed the log meanwhile.
    private func makeWay(for learnt: [SpooledBatch], in name: LogName) async throws -> Bool {
        guard let log = try await spool.log(name) else { return true }
        let own = try await unrecorded(in: name)
        let first = learnt.first { batch in
            guard let same = own.first(where: { $0.entry.number == batch.entry.number }) else {
                return batch.entry.number > log.batches
            }
            return same.entry.root != batch.entry.root
        }
        guard let first else { return true }
        return try await restart(log, from: first.entry.number, learning: learnt)
    }

    /// The spool's events from that batch on come behind those of the history, unless it has the very same.
    private func restart(_ log: SpooledLog, from first: UInt64, learning learnt: [SpooledBatch]) async throws -> Bool {
        guard let waiting = try await spool.waiting(in: log.name, after: log.batched, bytes: .max) else { return false }
        var events: [LogEvent] = []
        for batch in try await unrecorded(in: log.name) where batch.entry.number >= first {
            if let content = try await reader.any(batch.entry) {
                events += content.events
            } else if !batch.entry.chunks.isEmpty {
                // Its holders may come back.
                try await context.catalog.propose([CustodyEntry(.strayFound(batch.entry), at: batch.closedAt)])
            }
        }
        var tally = EventTally(events + waiting.map(\.whole))
        if let times = tally.times {
            for batch in learnt where batch.entry.number >= first && batch.entry.times.overlaps(times) {
                do {
                    for event in try await reader.remote(batch.entry).events { tally.find(event) }
                } catch {
                    // Holders may be out of reach just now. Only where none has it, twice is better than not at all.
                    guard try await held([batch.entry]).isEmpty else { throw error }
                }
            }
        }
        try Task.checkCancellation()
        return try await spool.restart(
            LogRestart(log, waiting: waiting, from: first, with: tally.rest, behind: learnt))
    }

    private func unrecorded(in name: LogName) async throws -> [SpooledBatch] {
        try await spool.unrecorded(limit: .max).filter { $0.entry.name == name.text }
    }
}
