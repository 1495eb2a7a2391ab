import QuloudCore
import Synchronization

/// Keeps uploads and releases apart. A holder acknowledges a chunk that it already has, so a release that is still on
/// its way would delete a copy that the upload has just counted.
package final class ReleaseLock: Sendable {
    private enum Side { case upload, release }
    private struct State {
        var side = Side.upload
        var users = 0
        var waitingReleases = 0
        var freed = Promise<Void>()
    }
    private let state = Mutex(State())
    /// True while the catalog is checked: nothing is released on the word of one that may be damaged.
    package let isSuspended = Latest(false)
    /// Long enough for a change of the history. A release that meets a backup stays pending.
    private static let releasePatience: Duration = .seconds(30)

    func uploading<Value>(_ body: () async throws -> Value) async throws -> Value {
        while let freed = enter(.upload) { try await freed.value() }
        defer { leave() }
        return try await body()
    }

    /// For a rehearsal, which would take a chunk that is released meanwhile for lost.
    package func withholding<Value>(_ body: () async throws -> Value) async throws -> Value {
        try await uploading(body)
    }

    package var keepsReleaseWaiting: Bool { state.withLock { $0.waitingReleases > 0 } }

    /// Returns `nil` without running `body` if uploads go on for too long.
    func releasing<Value>(_ time: any TimeSource, _ body: () async throws -> Value?) async throws -> Value? {
        guard !isSuspended.value else { return nil }
        let deadline = time.uptime + Self.releasePatience
        while let freed = enter(.release) {
            guard time.uptime < deadline else { return nil }
            state.withLock { $0.waitingReleases += 1 }
            defer { state.withLock { $0.waitingReleases -= 1 } }
            try await freed.wait(atMost: deadline - time.uptime, time)
        }
        defer { leave() }
        return try await body()
    }

    /// Returns what to wait for if the other side holds the lock.
    private func enter(_ side: Side) -> Promise<Void>? {
        state.withLock { state in
            guard state.users == 0 || state.side == side else { return state.freed }
            state.side = side
            state.users += 1
            return nil
        }
    }

    private func leave() {
        let freed = state.withLock { state -> Promise<Void>? in
            state.users -= 1
            guard state.users == 0 else { return nil }
            defer { state.freed = Promise() }
            return state.freed
        }
        freed?.fulfil(.success(()))
    }
}
