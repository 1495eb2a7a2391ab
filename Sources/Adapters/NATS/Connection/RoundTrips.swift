import CNATS
import Dispatch
import Synchronization

/// Who waits for the server's PONG: what was published before the PING it has read, and what it had for us by then has come.
/// That tells a slow link, on which either takes its time, from a server or a node that does not answer.
final class RoundTrips: Sendable {
    typealias Waiter = @Sendable (NATSError?) -> Void

    private let waiting = Mutex<[Waiter]>([])

    func add(_ waiter: @escaping Waiter) { waiting.withLock { $0.append(waiter) } }

    /// One PING serves all that wait.
    func takeAll() -> [Waiter] {
        waiting.withLock { waiting in
            defer { waiting = [] }
            return waiting
        }
    }
}

extension NATSCore {
    /// `SilenceWatch` finds out much sooner that a link is dead.
    static let roundTripMax: Duration = .seconds(300)

    /// Calls `done` after a round trip, or with the error that ended the link.
    func roundTrip(_ done: @escaping RoundTrips.Waiter) {
        queue.async { [self] in
            guard let handle else { return done(NATSError(.disconnected, "reach", "broker")) }
            roundTrips.add(done)
            // Queued before any later release of the handle, which passes through the same queue.
            let address = UInt(bitPattern: handle)
            waitingQueue.async { [self] in
                let waiting = roundTrips.takeAll()
                guard !waiting.isEmpty else { return }
                let error = ping(address)
                for waiter in waiting { waiter(error) }
            }
        }
    }

    /// Blocks.
    private func ping(_ address: UInt) -> NATSError? {
        guard events.state.link == .connected else { return NATSError(.disconnected, "reach", "broker") }
        guard let watched = socket.withLock({ $0 }) else { return NATSConnection.flush(address, Self.roundTripMax) }
        return watched.pinging { NATSConnection.flush(address, Self.roundTripMax) }
    }

    /// A request was not answered in time. It is only then when the server has had it for that long: on a slow link the
    /// request, or the answer, may still be on its way.
    func examine(_ token: UInt64, _ subject: String, _ patience: Duration, wasRead: Bool = false) {
        roundTrip { [self] error in
            if let error {
                return replies.finish(
                    token, .failure(NATSError(.disconnected, "request", subject, detail: error.detail)))
            }
            let next: @Sendable () -> Void
            if wasRead {
                next = { [self] in replies.finish(token, .failure(NATSError(.timeout, "request", subject))) }
            } else {
                next = { [self] in examine(token, subject, patience, wasRead: true) }
            }
            // The last answers may be on their way from the library's threads to ours.
            replies.extend(token, by: wasRead ? Self.handingOver : patience, next)
        }
    }

    static let handingOver: Duration = .milliseconds(200)
}

extension NATSConnection {
    /// Returns when the server has read all that was published before, and all that it had for this connection has come.
    /// - Throws: `disconnected` when the link is gone, `timeout`, `closed`, `cancelled`.
    package func roundTrip() async throws(NATSError) { try await roundTrip(within: NATSCore.roundTripMax) }

    func roundTrip(within limit: Duration) async throws(NATSError) {
        let core = core
        let token = core.replies.makeToken()
        let subject = "a response from the broker"
        _ = try await awaitReply(token, "get", subject, overdueAfter: limit) {
            core.replies.finish(token, .failure(NATSError(.timeout, "get", subject)))
        } send: {
            core.roundTrip { error in
                if let error { return core.replies.finish(token, .failure(error)) }
                core.replies.finish(token, .success(NATSMessage(subject: subject)))
            }
        }
    }
}
