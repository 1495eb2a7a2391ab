import CNATS
import Dispatch
import QuloudCore
import QuloudSystem

/// A connection to a broker that comes back by itself until it is closed or let go.
///
/// All calls into the C library run on queues of their own. Nothing is buffered while disconnected: calls then fail with
/// `disconnected` at once, and the caller decides whether to wait (`waitUntilConnected`) and try again. Cancelling a
/// call ends its wait at once, though a message may still be sent.
package final class NATSConnection: Sendable {
    let core: NATSCore

    /// Of the C library.
    package static var libraryVersion: String { String(cString: nats_GetVersion()) }

    private init(core: NATSCore) {
        self.core = core
    }

    deinit {
        _ = core.beginClosing()
    }

    /// Connects once; later losses are repaired by themselves, a first failure is the caller's to repeat.
    /// - Throws: the kinds of `NATSError` that tell a user what is wrong: `unknownHost`, `connectionRefused`, `notNATS`,
    ///   `tlsFailed`, `tlsRequired`, `tlsNotOffered`, `authorizationViolation`, `badSettings`, `unreachable`.
    package static func connect(_ settings: NATSSettings) async throws(NATSError) -> NATSConnection {
        let connection = NATSConnection(core: NATSCore(settings: settings))
        try await connection.onQueue { core throws(NATSError) in try core.open() }
        return connection
    }

    /// Closes the connection within about a second, whatever the network does; everything waiting fails with `closed`.
    /// Safe to call twice.
    package func close() async {
        let done = core.beginClosing()
        // A cancelled caller waits too: the process may exit next.
        await Task<Void, Never> { _ = try? await done.value() }.value
    }

    package var state: NATSState { core.events.state }

    /// This machine's address as the broker saw it at the last connect or reconnect.
    package var clientIP: String? { state.server?.clientIP }

    /// What happens from now on; the newest 64 events are kept for a slow reader.
    package func events() -> AsyncStream<NATSEvent> { core.events.listen().stream }

    /// Returns once the link is up.
    /// - Throws: `timeout`, `closed` or `cancelled`.
    package func waitUntilConnected(timeout: Duration) async throws(NATSError) {
        let (stream, stop) = core.events.listen()
        let timer = core.sweeper.add(at: .now + timeout) { stop() }
        defer {
            core.sweeper.remove(timer)
            stop()
        }
        if state.link == .connected { return }
        for await _ in stream where state.link == .connected { return }
        let kind: NATSError.Kind = Task.isCancelled ? .cancelled : state.link == .closed ? .closed : .timeout
        throw NATSError(kind, "wait for", "broker", detail: state.lastError?.description ?? "")
    }

    /// Hands a message to the library, which sends it at once. Not a proof that it arrived: see `flush`.
    /// - Throws: `disconnected`, `payloadTooLarge`, `closed`. A denied subject is reported later, as an event.
    package func publish(
        _ subject: String, reply: String? = nil, payload: [UInt8] = [], headers: [(String, String)] = []
    ) async throws(NATSError) {
        try core.requireLink("publish to", subject)
        try await onQueue { core throws(NATSError) in try core.publish(subject, reply: reply, payload, headers) }
    }

    /// Waits until the server has taken everything published so far.
    /// - Returns: how long the round trip took.
    @discardableResult
    package func flush(timeout: Duration = .seconds(10)) async throws(NATSError) -> Duration {
        let start = ContinuousClock.now
        try await roundTrip(within: timeout)
        return .now - start
    }

    /// Asks for a PONG and waits for it: blocks, and reads the library's thread-local error text.
    static func flush(_ address: UInt, _ timeout: Duration) -> NATSError? {
        let status = natsConnection_FlushTimeout(OpaquePointer(bitPattern: address), timeout.milliseconds)
        switch status {
        case NATS_OK: return nil
        case NATS_TIMEOUT: return NATSError(.timeout, "flush", "connection")
        default: return NATSError(.disconnected, "flush", "connection", detail: LibraryStatus.text(status))
        }
    }

    func onQueue<T: Sendable>(
        _ body: @escaping @Sendable (NATSCore) throws(NATSError) -> T
    ) async throws(NATSError) -> T {
        let outcome = Promise<Result<T, NATSError>>()
        core.queue.async { [core] in
            let result: Result<T, NATSError>
            do throws(NATSError) { result = .success(try body(core)) } catch { result = .failure(error) }
            outcome.fulfil(.success(result))
        }
        guard let result = try? await outcome.value() else { throw NATSError(.cancelled, "wait for", "broker") }
        return try result.get()
    }
}
