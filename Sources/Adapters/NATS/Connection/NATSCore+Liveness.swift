import CNATS
import Glibc
import QuloudSystem
import Synchronization

/// Knowing whether the connection is up without asking the library, whose lock is held during every connect and every
/// blocked write.
extension NATSCore {
    /// Fails at once while the connection is known to be down.
    func requireLink(_ operation: String, _ subject: String) throws(NATSError) {
        let state = events.state
        guard state.link != .connected else { return }
        guard state.link != .closed else { throw NATSError(.closed, operation, subject) }
        guard let cause = state.lastError, cause.exceedsLimit else {
            throw NATSError(.disconnected, operation, subject)
        }
        throw NATSError(cause.kind, operation, subject)
    }

    /// Takes note of the socket of a connection that has just been made. On the queue.
    func adopt(_ connection: OpaquePointer) {
        let found = Self.findSocket(of: connection)
        found?.prepareForLoss()
        socket.withLock { current in
            if let old = current { SilenceWatch.shared.remove(old) }
            current = found
            if let found { SilenceWatch.shared.add(found, of: self) }
        }
        guard found?.reading == nil, natsConnection_Status(connection) == NATS_CONN_STATUS_CONNECTED else { return }
        let detail = "its socket cannot be inspected, so noticing a silent broker will take minutes"
        events.send(.failed(NATSError(.unexpected, "watch", "the connection", detail: detail)))
    }

    /// Records that the connection is lost, and fails everything that waits for a reply.
    /// - Parameter only: nothing happens unless this is still the connection's socket.
    /// - Returns: whether the connection counted as up until now.
    @discardableResult
    func markDown(_ cause: NATSError, only expected: BrokerSocket? = nil) -> Bool {
        var wasUp = false
        let applies: Bool = socket.withLock { current in
            guard expected == nil || expected === current else { return false }
            if let old = current { SilenceWatch.shared.remove(old) }
            current = nil
            events.update { state in
                wasUp = state.link == .connected
                if wasUp { (state.link, state.lastError) = (.disconnected, cause) }
            }
            return true
        }
        // Replies to what was in flight are lost with the link; waiting for them would only cost time.
        if applies { replies.failAll(cause.exceedsLimit ? cause.kind : .disconnected, detail: cause.detail) }
        return wasUp
    }

    func fellSilent(_ silent: BrokerSocket) {
        abandon(silent, because: "no response for \(SilenceRule.limit) s or longer")
    }

    /// Gives up a socket on which nothing arrives. The library then reconnects.
    func abandon(_ useless: BrokerSocket, because reason: String) {
        let cause = NATSError(.disconnected, "talk to", "broker", detail: reason)
        if markDown(cause, only: useless) { events.send(.disconnected(cause)) }
        useless.cut()
    }

    /// Seconds of silence after which a TLS handshake is given up. A server allows its clients less.
    static let handshakeSilenceMax = 10

    /// libnats 3.4.1 would wait forever for a broker that greets and then vanishes: it has no timeout for the TLS
    /// handshake, and spins once the login has timed out. Repeats until the connection is closed.
    func watchHandshakes() {
        let pause: Duration = .seconds(SilenceRule.limit - Self.handshakeSilenceMax)
        _ = sweeper.add(at: .now + pause) { [weak self] in
            guard let core = self else { return }
            let link = core.events.state.link
            guard link != .closed else { return }
            if link != .connected {
                let urls: [String] = core.settings.routes?.urls(after: core.settings.urls) ?? core.settings.urls
                let ports: [UInt16] = urls.compactMap { (try? BrokerAddress($0))?.port }
                BrokerSocket.cutHandshakes(
                    with: Set(ports), besides: SilenceWatch.shared.localPorts, silentFor: core.settings.handshakeSeconds
                )
            }
            core.watchHandshakes()
        }
    }

    /// The last step of closing, and the only one that cannot block. Safe to repeat, from any thread.
    func markClosed() {
        events.update { $0.link = .closed }
        socket.withLock { current in
            guard let old = current else { return }
            current = nil
            SilenceWatch.shared.remove(old)
            old.cut()
        }
        replies.failAll(.closed)
        events.send(.closed)
    }

    static func connectedURL(of connection: OpaquePointer) -> String? {
        var buffer = [CChar](repeating: 0, count: 512)
        guard natsConnection_GetConnectedUrl(connection, &buffer, buffer.count) == NATS_OK else { return nil }
        return String(decoding: buffer.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
    }

    private static func findSocket(of connection: OpaquePointer) -> BrokerSocket? {
        var text: UnsafeMutablePointer<CChar>?
        var port: Int32 = 0
        guard natsConnection_GetLocalIPAndPort(connection, &text, &port) == NATS_OK else { return nil }
        free(text)
        guard let url = connectedURL(of: connection), let address = try? BrokerAddress(url) else { return nil }
        return BrokerSocket.find(localPort: UInt16(clamping: port), peerPort: address.port)
    }
}

extension NATSSettings {
    fileprivate var handshakeSeconds: Int { max(NATSCore.handshakeSilenceMax, Int(connectTimeout.components.seconds)) }

    /// With routes, the library dials only a broker that has just greeted. Its timeout can then outlast
    /// `watchHandshakes`, so that it never spins.
    var libraryTimeout: Duration { routes == nil ? connectTimeout : .seconds(handshakeSeconds + SilenceRule.limit) }
}
