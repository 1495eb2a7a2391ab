import Synchronization

/// Tells when one attempt at an upload has stood still for too long. libcurl cannot, since it does not see the kernel
/// send what it has taken.
final class UploadStall: Sendable {
    private struct State {
        var progress: UInt64?
        var movedAt = ContinuousClock.now
        var longest = Duration.zero
    }

    private let limit: Duration?
    private let state = Mutex(State())

    /// - Parameter limit: nil only measures.
    init(limit: Duration?) { self.limit = limit }

    var longest: Duration { state.withLock { $0.longest } }
    var hasExpired: Bool { limit.map { longest >= $0 } ?? false }

    /// - Parameter progress: any figure that changes whenever bytes move.
    func note(_ progress: UInt64) {
        let now = ContinuousClock.now
        state.withLock { state in
            if progress != state.progress { (state.progress, state.movedAt) = (progress, now) }
            state.longest = max(state.longest, now - state.movedAt)
        }
    }
}
