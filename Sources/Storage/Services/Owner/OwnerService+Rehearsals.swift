import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudSystem

/// Lets one rehearsal run at a time, and says which.
final class RehearsalTurn: Sendable {
    fileprivate let lock = AsyncLock()
    let target = Latest<RehearsalTarget?>(nil)
    /// By subject, the uptime before which the schedule does not start one again that was broken off.
    fileprivate let pauses = Latest<[String: Duration]>([:])
}

/// Decides which rehearsals run, breaks them off for more urgent work, and records what they show.
extension OwnerService {
    private enum Attempt {
        case passed(TrialRecovery.Result)
        case failed(String, ChunkID?)
        case unfinished(String)
        case skipped(String)
    }

    var rehearsesBySchedule: Bool { context.settings.drillWithin > .zero }

    /// The destinations that the schedule is to rehearse now.
    func dueRehearsals() async throws -> [RehearsalTarget] {
        guard rehearsesBySchedule, !board.work.contains(where: { $0.kind == .backup }) else { return [] }
        let (records, now) = (try await rehearsalRecords(), context.time.now)
        var due: [RehearsalTarget] = []
        for target in try await rehearsalTargets() {
            let record = records[target.subject] ?? RehearsalRecord()
            guard RehearsalRule.isDue(record, now: now, deadline: context.routineDeadline(now)),
                context.time.uptime >= rehearsing.pauses.value[target.subject] ?? .zero,
                try await reasonToPostpone(target) == nil
            else { continue }
            due.append(target)
        }
        return due
    }

    /// - Parameter wanted: nil chooses by size.
    func rehearse(_ target: RehearsalTarget, form wanted: RehearsalForm? = nil, observer: @escaping Observer)
        async throws -> RehearsalReport
    {
        if rehearsing.target.value != nil {
            observer(.note(Note(.workWaits, "waiting for another rehearsal to finish")))
        }
        try await rehearsing.lock.lock()
        defer { rehearsing.lock.unlock() }
        var record = try await rehearsalRecords()[target.subject] ?? RehearsalRecord()
        let chunks = try await context.catalog.summary().chunks
        let snapshots = try await context.catalog.snapshots().count
        let form = wanted ?? RehearsalRule.form(after: record, chunks: chunks, snapshots: snapshots)
        let (attempt, took) = try await timed { try await confirmedAttempt(target, form, after: record) }
        var report = RehearsalReport(destination: target.name, form: form, seconds: took.inSeconds)
        let now = context.time.now
        switch attempt {
        case .passed(let result):
            report.add(result)
            record.note(.init(at: now, form: form, owner: context.keys.headKey))
        case .failed(let text, let chunk):
            (report.outcome, report.problem) = (.failed, text)
            record.note(failure: .init(at: now, form: form, text: text, chunk: chunk))
        case .unfinished(let text):
            (report.outcome, report.problem) = (.unfinished, text)
            record.obstacle = .init(at: now, form: form, text: text)
        case .skipped(let text):
            (report.outcome, report.problem) = (.skipped, text)
            rehearsing.pauses.update { $0[target.subject] = context.time.uptime + DailyHour.length }
            return report
        }
        try await context.keep(record, of: target.subject)
        tell(report)
        return report
    }

    /// A failure counts only if it comes twice while the destination is there: a holder may just have gone, or a pack
    /// have been rewritten between its listing and its reading.
    private func confirmedAttempt(_ target: RehearsalTarget, _ form: RehearsalForm, after record: RehearsalRecord)
        async throws -> Attempt
    {
        if let reason = try await currentReasonToPostpone(target) { return .skipped(reason) }
        let first = try await attempt(target, form, suspect: record.failure?.chunk)
        guard case .failed(_, let chunk) = first else { return first }
        if let reason = try await currentReasonToPostpone(target) { return .skipped(reason) }
        let suspect = chunk ?? record.failure?.chunk
        let second = try await attempt(target, form, suspect: suspect)
        guard case .failed(let text, let other) = second else { return second }
        if let reason = try await currentReasonToPostpone(target) { return .skipped(reason) }
        return .failed(text, other ?? suspect)
    }

    private func currentReasonToPostpone(_ target: RehearsalTarget) async throws -> String? {
        guard target == .holders else {
            await context.stores.lookAgain.value()
            return try await reasonToPostpone(target)
        }
        do { _ = try await lookAround() } catch  where error.hasOwnFinding { return explain(error).message }
        return try await reasonToPostpone(target)
    }

    private func attempt(_ target: RehearsalTarget, _ form: RehearsalForm, suspect: ChunkID?) async throws -> Attempt {
        guard let ports = rehearsalPorts else { return .unfinished("this node cannot rehearse") }
        rehearsing.target.set(target)
        defer { rehearsing.target.set(nil) }
        let warnings = Latest<[String]>([])
        do {
            return try await context.releaseLock.withholding {
                var claim = try await claim(on: target)
                if let suspect { claim.suspect = try await context.catalog.chunks([suspect])[suspect]?.handle }
                let rehearsal = Rehearsal(context: context, ports: ports, target: target, form: form, claim: claim) {
                    let text = $0.subject.isEmpty ? $0.text : "\($0.subject): \($0.text)"
                    warnings.update { if $0.isEmpty { $0 = [text] } }
                }
                return try await unlessInterrupted(rehearsal)
            }
        } catch {
            try Task.checkCancellation()
            return verdict(on: error, warning: warnings.value.first)
        }
    }

    private func verdict(on error: any Error, warning: String?) -> Attempt {
        if error.hasOwnFinding { return .skipped(explain(error).message) }
        if let obstacle = error as? Rehearsal.Obstacle { return .unfinished(obstacle.failure.message) }
        if error is CatalogError { return .unfinished(explain(error).message) }
        let shortcoming = error as? TrialRecovery.Shortcoming
        let text = shortcoming?.text ?? explain(error).message
        // An error about a chunk names its cause already.
        let cause = shortcoming?.text.hasPrefix("cannot read") == true ? nil : warning
        return .failed(text + (cause.map { " (\($0))" } ?? ""), shortcoming?.chunk)
    }

    private func unlessInterrupted(_ rehearsal: Rehearsal) async throws -> Attempt {
        try await withThrowingTaskGroup(of: Attempt.self) { group in
            group.addTask { .passed(try await rehearsal.run()) }
            group.addTask {
                while true {
                    if let reason = reasonToInterrupt(rehearsal.target) { return .skipped(reason) }
                    try await context.time.sleep(for: .milliseconds(500))
                }
            }
            defer { group.cancelAll() }
            return try await group.next() ?? .skipped("it was broken off")
        }
    }

    private func reasonToInterrupt(_ target: RehearsalTarget) -> String? {
        // A backup may be waiting for that space.
        if context.releaseLock.keepsReleaseWaiting, !fullStores.isEmpty { return "a full store had to free space" }
        guard let store = target.store else { return nil }
        guard let known = context.stores[store.id], known.store.site == store.site else { return "it was reconfigured" }
        if known.ejectedAt != nil { return "\(store.name) was ejected" }
        return known.attached == nil ? known.absence : nil
    }

    /// Returns once no rehearsal has files of the store open.
    func awaitRehearsalEnd(of store: NodeID) async throws {
        try await rehearsing.target.wait { $0?.store?.id != store }
    }

    private func tell(_ report: RehearsalReport) {
        let (subject, seconds) = (JSONValue.string(report.destination), JSONValue.number(report.seconds))
        guard let problem = report.problem else {
            return logger.tell(.rehearsalPassed, report.title, [.subject: subject, .seconds: seconds])
        }
        logger.tell(.rehearsalFailed, report.title, [.subject: subject, .seconds: seconds, .error: .string(problem)])
    }
}

extension Error {
    /// The broker, the clock and a second history have findings of their own, which end when the cause does.
    fileprivate var hasOwnFinding: Bool {
        (self as? FabricError)?.isOfBroker == true || self is ClockIsOff || self is HistoryError
    }
}
