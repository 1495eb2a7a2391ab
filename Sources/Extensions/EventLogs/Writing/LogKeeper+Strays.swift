import QuloudCore
import QuloudCrypto
import QuloudOwner

/// After a fork, the events of the other branch come behind those of this one. Each step may be repeated: what a log has already is left out.
extension LogKeeper {
    /// Puts what logs lack of their strays into batches.
    /// - Returns: the strays that the spool has all events of now. Those that cannot be read just now stay for the next time.
    func adoptStrays() async throws -> [LogBatch] {
        let strays = try await strays()
        var adopted: [LogBatch] = []
        for name in Set(strays.compactMap { try? LogName($0.name) }).sorted() {
            adopted += try await adopt(strays.filter { $0.name == name.text }, in: name)
        }
        return adopted
    }

    /// None as long as a recovery is finding out who has which batches.
    func strays() async throws -> [LogBatch] {
        try await context.catalog.custody().isLearnt ? context.catalog.strays() : []
    }

    private func adopt(_ strays: [LogBatch], in name: LogName) async throws -> [LogBatch] {
        let (roots, first) = (
            try await context.catalog.roots(of: name.text), strays.map(\.events.lowerBound).min() ?? 1
        )
        var adopted = strays.filter { roots.contains($0.root) }
        var (found, last): (Set<UInt64>, UInt64) = ([], .max)
        for stray in strays where !roots.contains(stray.root) {
            if stray.events.lowerBound <= last {
                // Another branch begins, which may have the same events as the one before.
                found = []
                if let log = try await spool.log(name) { try await close(log) }
            }
            last = stray.events.upperBound
            guard let content = try await reader.any(stray) else { continue }
            var tally = EventTally(content.events)
            guard try await look(for: &tally, in: name, from: first, &found) else { break }
            try await spool.adopt(tally.rest, in: name)
            adopted.append(stray)
        }
        if let log = try await spool.log(name) { try await close(log) }
        return adopted
    }

    /// Strays of a log that no holder has.
    func lostStrays(of name: LogName) async throws -> [LogBatch] {
        let strays = try await strays().filter { $0.name == name.text }
        let held = try await held(strays)
        return strays.filter { !held.contains($0) }
    }

    /// Lets go of strays, as far as holders have all batches of their logs.
    func settle(_ adopted: [LogBatch]) async throws {
        guard !adopted.isEmpty else { return }
        let unsent = Set(try await spool.unrecorded(limit: .max).map(\.entry.name))
        let entries = adopted.filter { !unsent.contains($0.name) }.map {
            CustodyEntry($0.adopted, at: context.time.now)
        }
        if !entries.isEmpty { try await write(entries) }
    }

    /// - Parameters:
    ///   - first: what comes before this number is what the branches have in common.
    ///   - found: events that stand for one of a stray already.
    /// - Returns: false when a batch that may have some cannot be read just now.
    private func look(
        for tally: inout EventTally, in name: LogName, from first: UInt64, _ found: inout Set<UInt64>
    ) async throws -> Bool {
        guard let times = tally.times else { return true }
        var query = LogQuery(name)
        (query.from, query.to) = (times.lowerBound, times.upperBound.advanced(by: .milliseconds(1)))
        for batch in try await spool.batches(for: query, after: max(first, 1) - 1, limit: .max).batches {
            guard let content = try await reader.any(batch.entry) else {
                if try await held([batch.entry]).isEmpty { continue }
                return false
            }
            for event in content.events where event.number >= first && !found.contains(event.number) {
                if tally.find(event) { found.insert(event.number) }
            }
        }
        return true
    }
}
