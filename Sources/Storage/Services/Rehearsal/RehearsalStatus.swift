import QuloudCore
import QuloudOwner

/// What rehearsals have shown about a recovery from one own store, or from all holders together.
package struct RehearsalStatus: Codable, Sendable, Equatable {
    package enum State: String, Codable, Sendable, CaseIterable { case untried, passed, expired, failed, unfinished }

    /// Stands for the holders where a store's name would.
    package static let holders = "@holders"

    /// The name of an own store, or "@holders".
    package var destination: String
    /// "passed"; "expired" if that was too long ago; "failed"; "unfinished" if it could not run; or "untried".
    package var state: State
    /// When a rehearsal last passed with the current recovery phrase; nil if none has.
    package var passedAt: Int64?
    /// The form of that rehearsal: "full" or "light".
    package var form: RehearsalForm?
    /// Why it failed, or could not run.
    package var problem: String?
    /// When that was.
    package var problemAt: Int64?
    /// When the next one is due; nil if automatic drills are disabled.
    package var dueAt: Int64?
    package var isRunning = false

    package init(destination: String, state: State) { (self.destination, self.state) = (destination, state) }

    /// "store usb", "the holders"
    package static func title(of destination: String) -> String {
        destination == holders ? "the holders" : "store \(destination)"
    }
}

/// What rehearsals say about the recovery of one backup.
package enum RehearsalVerdict: String, Codable, Sendable, CaseIterable { case untried, passed, failed }

extension OwnerService {
    /// By subject. A pass counts only for this recovery phrase, and for the store as it is now.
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
        status.recoverability?.follow(passed: passed, withoutFailed: rest)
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

extension Recoverability {
    /// Lets what was observed correct what the catalog implies, but never for the better.
    /// - Parameters:
    ///   - passed: the destinations with a valid pass.
    ///   - rest: the same backups without the destinations that failed; nil if none did.
    mutating func follow(passed: Set<String>, withoutFailed rest: Recoverability?) {
        for (index, item) in items.enumerated() {
            let other = rest?.items.first { $0.kind == item.kind && $0.name == item.name }
            guard let other, item.survivesMachineLoss, !other.survivesMachineLoss else {
                let isShown = !passed.isDisjoint(with: (item.stores ?? []) + [RehearsalStatus.holders])
                items[index].rehearsal = isShown ? .passed : .untried
                if other?.survivesSiteLoss == false { items[index].survivesSiteLoss = false }
                continue
            }
            items[index].rehearsal = .failed
            items[index].survivesMachineLoss = false
            items[index].survivesSiteLoss = other.survivesSiteLoss
        }
    }
}
