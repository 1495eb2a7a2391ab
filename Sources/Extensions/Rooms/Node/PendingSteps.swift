import QuloudCore
import QuloudCrypto
import Synchronization

/// Steps that take longer than a peer waits for one answer. They go on, and the peer asks again.
package final class PendingSteps: Sendable {
    private struct Work {
        let member: NodeID
        let result: Promise<StepAnswer>
        let task: Task<Void, Never>
        var askedAt: Duration
    }

    private static let perMember = 4
    private static let wait: Duration = .seconds(3)
    /// Work that nobody asks about for so long is cancelled.
    private static let idleMax: Duration = .seconds(600)

    private let all = Mutex<[Bytes32: Work]>([:])

    package init() {}

    package func answer(
        _ step: Bytes32, of member: NodeID, time: any TimeSource, _ work: @escaping @Sendable () async -> StepAnswer
    ) async throws -> StepAnswer {
        let (key, now) = (SHA256.hash(parts: member.value, step), time.uptime)
        expire(now: now)
        let result: Promise<StepAnswer>? = all.withLock { all in
            // A result that has waited may be out of date. The step is safe to repeat.
            all = all.filter { $0.value.result.current == nil || now - $0.value.askedAt < Self.wait * 10 }
            if all[key] == nil, all.values.count(where: { $0.member == member }) < Self.perMember {
                let result = Promise<StepAnswer>()
                let task = Task { result.fulfil(.success(await work())) }
                all[key] = Work(member: member, result: result, task: task, askedAt: now)
            }
            all[key]?.askedAt = now
            return all[key]?.result
        }
        guard let result, let answer = try await time.limit(Self.wait, { try await result.value() }) else {
            return .pending
        }
        all.withLock { if $0[key]?.result === result { $0[key] = nil } }
        return answer
    }

    /// - Parameter now: nil ends all work.
    func expire(now: Duration?) {
        all.withLock { all in
            for (key, work) in all where now.map({ $0 - work.askedAt >= Self.idleMax }) ?? true {
                work.task.cancel()
                all[key] = nil
            }
        }
    }
}
