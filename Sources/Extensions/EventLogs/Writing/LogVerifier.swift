import QuloudCore
import QuloudCrypto
import QuloudOwner

/// Goes through a whole log: every event against the tree of its batch, every batch against the custody log, every number against the one before
/// it.
package struct LogVerifier: Sendable {
    package struct Result: Sendable, Equatable {
        package var events: UInt64 = 0
        package var batches: UInt64 = 0
        /// Batches that came from holders.
        package var fetched = 0
        /// Events that no holder has yet: only this machine vouches for them.
        package var waiting = 0
        /// How many entries the custody log has, and what its tree hashes to.
        package var size: UInt64 = 0
        package var root = Bytes32()
        /// The first ones; `damaged` counts all.
        package var damages: [LogDamage] = []
        package var damaged = 0
    }

    /// Batches that are looked at side by side.
    private static let width = 4
    private static let page = 256

    private let context: OwnerContext
    private let spool: any LogSpool
    private let reader: BatchReader

    package init(_ context: OwnerContext, _ spool: any LogSpool) {
        (self.context, self.spool, reader) = (context, spool, BatchReader(context, spool))
    }

    /// - Throws: `LogError.unknown`, and what keeps it from looking.
    package func run(_ name: LogName) async throws -> Result {
        let book = try await context.catalog.custody()
        guard book.missing.isEmpty else { throw CustodyError.unlearnt }
        guard let log = try await spool.log(name) else { throw LogError.unknown(name) }
        var result = Result()
        (result.size, result.root) = (book.log.size, book.log.root)
        let current = Dictionary(try await context.catalog.batches(of: name.text).map { ($0.root, $0) }) { $1 }
        var (last, index, roots): (LogBatch?, UInt64, Set<Bytes32>) = (nil, 0, [])
        while true {
            let leaves = try await context.catalog.leaves(
                of: .logBatch, about: name.text, from: index, limit: Self.page)
            guard let end = leaves.last?.index else { break }
            index = end + 1
            var batches: [LogBatch] = []
            for leaf in leaves {
                guard case .logBatch(let batch) = try leaf.entry().fact else { continue }
                if let damage = try await damage(of: leaf, batch, in: book) { result.note(damage) }
                // One that was re-encrypted or placed again has several entries.
                guard roots.insert(batch.root).inserted else { continue }
                if let gap = Self.gap(between: last, batch) { result.note(gap) }
                last = batch
                // Holders may have let go of these.
                guard batch.events.upperBound >= log.trimmedBefore else { continue }
                batches.append(current[batch.root] ?? batch)
                if try await spool.batch(with: batch.events.lowerBound, in: name)?.entry.root != batch.root {
                    result.note(LogDamage(of: batch, .unlisted))
                }
            }
            try await look(into: batches, &result)
        }
        try await lookAtWaiting(name, after: last?.events.upperBound ?? 0, &result)
        for stray in try await LogKeeper(context, spool, LogRules()).lostStrays(of: name)
        where !roots.contains(stray.root) {
            result.note(LogDamage(of: stray, .lost))
        }
        // Whoever asks next finds all of them again.
        if result.damages.contains(where: { $0.kind == .unlisted }) { try await spool.doubt(name) }
        return result
    }

    /// Whether the tree, whose root is signed, has the entry as it is here.
    private func damage(of leaf: CustodyLeaf, _ batch: LogBatch, in book: CustodyBook) async throws -> LogDamage? {
        let proof = try await CustodyProof(of: leaf.index, in: context.catalog, book)
        let holds = proof.map {
            MerkleProof.includes(
                MerkleHash.leaf(leaf.bytes), at: leaf.index, size: book.log.size, root: book.log.root, proof: $0.hashes)
        }
        return holds == true ? nil : LogDamage(of: batch, .entry(index: leaf.index))
    }

    private static func gap(between last: LogBatch?, _ next: LogBatch) -> LogDamage? {
        let expected = (last?.events.upperBound ?? 0) + 1
        let follows = next.events.lowerBound == expected && next.number == (last?.number ?? 0) + 1
        return follows ? nil : LogDamage(of: next, .gap(expected: expected))
    }

    private func look(into batches: [LogBatch], _ result: inout Result) async throws {
        try await withThrowingTaskGroup(of: (LogBatch, Finding).self) { group in
            var rest = batches[...]
            for batch in rest.prefix(Self.width) { group.addTask { (batch, try await look(into: batch)) } }
            rest = rest.dropFirst(Self.width)
            for try await (batch, finding) in group {
                if let next = rest.popFirst() { group.addTask { (next, try await look(into: next)) } }
                result.batches += 1
                result.events += batch.count
                if finding.isFetched { result.fetched += 1 }
                if let damage = finding.damage { result.note(damage) }
            }
        }
    }

    private struct Finding: Sendable {
        var isFetched = false
        var damage: LogDamage?
    }

    private func look(into batch: LogBatch) async throws -> Finding {
        let local = try await reader.local(batch)
        if case .whole = local { return Finding() }
        do {
            let whole = try await reader.remote(batch)
            guard case .damaged(let found) = local else { return Finding(isFetched: true) }
            return Finding(isFetched: true, damage: Self.difference(of: found, from: whole, batch))
        } catch LogError.damaged(let damage) {
            return Finding(isFetched: true, damage: damage)
        } catch is ChunkUnavailable {
            return Finding(damage: LogDamage(of: batch, .lost))
        }
    }

    /// The first event that is another one here, and its first other byte.
    private static func difference(of found: EventBatch?, from whole: EventBatch, _ entry: LogBatch) -> LogDamage {
        guard let found, let (here, there) = zip(found.events, whole.events).first(where: { $0 != $1 }),
            let byte = here.text.firstDifference(from: there.text)
        else { return LogDamage(of: entry, .copy) }
        return LogDamage(of: entry, .event(there.number, byte: byte))
    }

    private func lookAtWaiting(_ log: LogName, after last: UInt64, _ result: inout Result) async throws {
        // Batches that the custody log does not name yet.
        for batch in try await spool.unrecorded(limit: .max) where batch.entry.name == log.text {
            if case .whole = try await reader.local(batch.entry) {
            } else {
                result.note(LogDamage(of: batch.entry, .batch(.spool)))
            }
            result.waiting += Int(clamping: batch.entry.count)
        }
        var after = try await spool.log(log)?.batched ?? last
        while let events = try await spool.waiting(in: log, after: after, bytes: 1 << 20), let end = events.last {
            for event in events where event.event.leaf != event.leaf {
                let number = event.event.number
                result.note(LogDamage(log: log.text, events: number...number, batch: 0, kind: .waiting(number)))
            }
            result.waiting += events.count
            after = end.event.number
        }
    }
}

extension LogVerifier.Result {
    fileprivate mutating func note(_ damage: LogDamage) {
        damaged += 1
        if damages.count < 20 { damages.append(damage) }
    }
}

extension [UInt8] {
    /// Where the first byte is that the other does not have there; `nil` when they are the same.
    func firstDifference(from other: [UInt8]) -> Int? {
        let common = zip(self, other).prefix { $0 == $1 }.count
        return common == count && common == other.count ? nil : common
    }
}
