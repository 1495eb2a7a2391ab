import QuloudCore
import QuloudEventLogs
import QuloudTestKit
import Synchronization

/// Programs write events into a log, whatever else goes on.
extension Story {
    /// Each event has a number of its own in its text.
    struct Trail {
        var next = 1
        /// Those that were answered for, by the machine that the owner has now or before it was lost.
        var taken: Set<Int> = []
        /// Holders have them.
        var kept: Set<Int> = []
    }
    private static let log = try? LogName("trail")

    func writeEvents() async {
        guard let log = Self.log, !needsRecovery else { return }
        let (count, key, repeats, sends) = world.events {
            ($0.int(1...30), $0.next(), $0.chance(0.5), $0.chance(0.5))
        }
        let numbers = state.withLock { state in
            defer { state.trail.next += count }
            return state.trail.next..<state.trail.next + count
        }
        guard let texts = try? numbers.map({ try EventText("{\"n\":\($0)}".utf8) }) else { return }
        let part = LogPart(log: log, key: key, texts: texts)
        var taken = await owner.perform("log") { try await LogService($0).append(part) }
        // As a command does that got no answer.
        if case .failure = taken, repeats {
            taken = await owner.perform("log") { try await LogService($0).append(part) }
        }
        ended("log", taken)
        if case .success = taken { state.withLock { $0.trail.taken.formUnion(numbers) } }
        if sends { await sendEvents() }
    }

    @discardableResult
    private func sendEvents() async -> Bool {
        guard let log = Self.log else { return false }
        let there = state.withLock(\.trail.taken)
        let observer = observer(Notes())
        let sent = await owner.perform("log sent") {
            try await LogService($0).keepLogs(only: [log], observer: observer)
        }
        ended("log sent", sent)
        guard case .success = sent else { return false }
        state.withLock { $0.trail.kept.formUnion(there) }
        return true
    }

    /// 12: all is quiet, and every event that was answered for is there once, and provable.
    func checkEvents() async {
        let taken = state.withLock(\.trail.taken)
        guard let log = Self.log, !taken.isEmpty else { return }
        let isSent = await sendEvents()
        let (context, spool) = (await owner.context(), owner.spool)
        // Holders may be missing; but a spool that contradicts the history would never send again.
        do { try await LogKeeper(context, spool, LogRules()).learn() } catch {
            if error is CatalogError { world.oracle.violate(.eventsKept, "the log does not go on: \(error)") }
            return
        }
        guard isSent else { return }
        let isHarmed = world.oracle.harm > 0 || !world.profile.liars.isEmpty
        let result: LogVerifier.Result
        do { result = try await LogVerifier(context, spool).run(log) } catch {
            // With a history of which harm left no head, its logs are gone, too.
            guard isHarmed, case LogError.unknown = error else {
                return world.oracle.violate(.eventsKept, "the log cannot be verified: \(error)")
            }
            return
        }
        let damages = result.damages.filter { $0.kind != .lost || !isHarmed }
        for damage in damages { world.oracle.violate(.eventsKept, "\(damage.failure)") }
        guard result.damages.isEmpty else { return }
        var (found, after): ([Int], UInt64) = ([], 0)
        while let page = try? await LogReader(context, spool).page(LogQuery(log), after: after, limit: 1000) {
            found += page.events.compactMap { Int(String(decoding: $0.text, as: UTF8.self).filter(\.isNumber)) }
            after = page.upTo
            if page.isEnd { break }
        }
        world.tally.state("events found", found.count)
        let lost = taken.subtracting(found)
        if !lost.isEmpty { world.oracle.violate(.eventsKept, "\(lost.count) of \(taken.count) events are gone") }
        if Set(found).count != found.count { world.oracle.violate(.eventsKept, "events are there twice") }
    }
}
