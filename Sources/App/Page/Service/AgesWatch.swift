import QuloudCore
import QuloudServices
import Synchronization

/// Keeps how old the proofs are. Nobody waits long for a count, and it is made again only when little time went into it for a while.
final class AgesWatch: Sendable {
    typealias Ages = [String: [Int]]
    private struct State {
        var known: Ages = [:]
        var goodUntil: Duration = .zero
        var counting: (task: Task<Void, Never>, end: Promise<Void>)?
        var hasEnded = false
    }

    private let node: any OperationRunner
    private let time: any TimeSource
    private let state = Mutex(State())
    /// How much longer than it took to make it a count is good for.
    private static let rest = 200

    init(_ node: any OperationRunner, _ time: any TimeSource) { (self.node, self.time) = (node, time) }

    /// As they are known by then.
    func read(within patience: Duration) async -> Ages {
        try? await begin()?.wait(atMost: patience, time)
        return state.withLock { $0.known }
    }

    func stop() async {
        let task = state.withLock { state in
            state.hasEnded = true
            return state.counting?.task
        }
        task?.cancel()
        await task?.value
    }

    /// nil when what is known is good.
    private func begin() -> Promise<Void>? {
        let now = time.uptime
        return state.withLock { state in
            if let counting = state.counting { return counting.end }
            guard !state.hasEnded, now >= state.goodUntil else { return nil }
            let end = Promise<Void>()
            // Made under the lock: it cannot end before it is noted.
            state.counting = (Task { [self] in await count(end) }, end)
            return end
        }
    }

    private func count(_ end: Promise<Void>) async {
        let began = time.uptime
        let ages = try? await node.perform(ProofAgesRequest()) { _ in }
        let now = time.uptime
        state.withLock { state in
            if let ages { state.known = ages }
            state.goodUntil = now + (now - began) * Self.rest
            state.counting = nil
        }
        end.fulfil(.success(()))
    }
}
