import QuloudCore
import QuloudOwner

extension OwnerService {
    /// By subject. A pass counts only for this recovery phrase.
    func rehearsalRecords() async throws -> [String: RehearsalRecord] {
        var records = try await context.observed(RehearsalRecord.self)
        for (subject, record) in records where record.pass?.owner != context.keys.headKey {
            records[subject]?.pass = nil
        }
        return records
    }

    /// - Parameter unreachable: see `recoverability(without:)`.
    func addRehearsals(to status: inout OwnerStatus, without unreachable: Set<NodeID>) async throws {
        let targets = try await rehearsalTargets()
        guard !targets.isEmpty else { return }
        let records = try await rehearsalRecords()
        let rehearsals = targets.map { self.status(of: $0, records[$0.subject] ?? RehearsalRecord()) }
        status.rehearsals = rehearsals
        status.phraseCheckedAt = records[RehearsalRecord.phraseSubject]?.pass?.at.milliseconds
        var failed: Set<NodeID> = []
        for (target, rehearsal) in zip(targets, rehearsals) where rehearsal.state == .failed {
            if let store = target.store {
                failed.insert(store.id)
            } else {
                failed.formUnion(try await context.holdingNodes())
            }
        }
        let rest = failed.isEmpty ? nil : try await recoverability(without: unreachable.union(failed))
        let lostWithMachine = context.stores.all.filter(\.record.sharesDisk).map(\.store.name)
        let passed = Set(rehearsals.filter { $0.state == .passed }.map(\.destination)).subtracting(lostWithMachine)
        status.recoverability?.follow(
            passed: passed, haveHoldersPassed: passed.contains(RehearsalStatus.holders), withoutFailed: rest)
    }

    private func status(of target: RehearsalTarget, _ record: RehearsalRecord) -> RehearsalStatus {
        let now = context.time.now
        var status = RehearsalStatus(destination: target.name, state: RehearsalRule.state(of: record, now: now))
        let problem = record.failure ?? record.obstacle
        (status.passedAt, status.form) = (record.pass?.at.milliseconds, record.pass?.form)
        (status.problem, status.problemAt) = (problem?.text, problem?.at.milliseconds)
        if rehearsesBySchedule { status.dueAt = (RehearsalRule.dueAt(record, now: now) ?? now).milliseconds }
        status.isRunning = rehearsing.target.value == target
        return status
    }
}
