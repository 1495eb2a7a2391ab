import CNATS
import Dispatch
import QuloudCore
import QuloudRuntime
import QuloudSystem
import Synchronization

/// The inside of a connection: the library's handle, kept on one queue, and everything its callbacks need.
///
/// SAFETY: `handle`, `subscriptions`, `registered`, `greeted`, `closing`, `isLoginDue` and `loginPauses` are touched on
/// `queue` only; the rest is immutable and guards itself.
final class NATSCore: @unchecked Sendable {
    struct Subscription {
        let subject: String
        let countMax: Int
        let bytesMax: Int
        var handle: OpaquePointer?
        /// Tells its reader that nothing more will come.
        var end: @Sendable () -> Void = {}
    }

    let settings: NATSSettings
    let inboxPrefix: String
    let queue = DispatchQueue(label: "quloud.nats")
    /// For calls that wait for the server, so that publishing does not wait with them.
    let waitingQueue = DispatchQueue(label: "quloud.nats.waiting")
    let sweeper = DeadlineSweeper(label: "quloud.nats.deadlines")
    let replies: ReplyTable
    let roundTrips = RoundTrips()
    let events = NATSEventHub()

    /// libnats 3.4.1 takes a signature that begins with a zero for none. The server asks for another one next time.
    let signatureGotLost = Atomic(false)

    /// nil while the connection is down.
    let socket = Mutex<BrokerSocket?>(nil)
    /// For callbacks, which may be about an earlier handle.
    private let handleAddress = Atomic<UInt>(0)

    private(set) var handle: OpaquePointer? {
        didSet { handleAddress.store(UInt(bitPattern: handle), ordering: .sequentiallyConsistent) }
    }
    private var subscriptions: [UInt: Subscription] = [:]
    private var registered: UInt = 0
    private var inboxReceiver: UInt = 0
    private var closing = false
    /// The address at which a broker last greeted.
    private var greeted: String?
    var isLoginDue = false
    var loginPauses = Backoff(.seconds(1), upTo: .seconds(300))

    init(settings: NATSSettings) {
        self.settings = settings
        var generator = SystemRandomNumberGenerator()
        let random = String(generator.next(), radix: 36) + String(generator.next(), radix: 36)
        inboxPrefix = "_INBOX.\(settings.inbox).\(random)"
        replies = ReplyTable(sweeper: sweeper)
    }

    /// Where replies to one question come, on the shared subscription.
    func inbox(_ token: UInt64) -> String { "\(inboxPrefix).\(String(token, radix: 36))" }

    /// One that the shared subscription does not take in.
    func deliveryInbox(_ token: UInt64) -> String { "\(inboxPrefix).m.\(String(token, radix: 36))" }

    /// One that does not give away the prefix of the others.
    func separateInbox(_ token: UInt64) -> String { "_INBOX.\(settings.inbox).s.\(String(token, radix: 36))" }

    /// How long closing waits for the network.
    private static let closingMax: Duration = .seconds(1)

    /// Closes on the queue. If that is blocked by a write or a connect, the socket is shut down from outside.
    /// - Returns: fulfilled when the connection counts as closed.
    func beginClosing() -> Promise<Void> {
        let done = Promise<Void>()
        guard events.state.link != .closed else {
            done.fulfil(.success(()))
            return done
        }
        let limit = sweeper.add(at: .now + Self.closingMax) { [self] in
            markClosed()
            done.fulfil(.success(()))
        }
        queue.async { [self] in
            close()
            sweeper.remove(limit)
            done.fulfil(.success(()))
        }
        return done
    }

    // MARK: - Opening and closing (on the queue)

    /// First connect, with a diagnosis when it fails.
    func open() throws(NATSError) { try settings.unlessRefused(openNow) }

    private func openNow() throws(NATSError) {
        if settings.routes == nil {
            let server = try greetAny()
            events.update { $0.server = server }
        }
        watchHandshakes()
        registered = CallbackRegistry.add(self)
        inboxReceiver = CallbackRegistry.add { [weak self] in self?.replyArrived($0) }
        // The inbox outlives reconnects like any subscription; replies are bounded by who asked for them.
        subscriptions[inboxReceiver] = Subscription(
            subject: "\(inboxPrefix).*", countMax: 65_536, bytesMax: 64 << 20, handle: nil)
        do throws(NATSError) {
            try connect()
        } catch {
            close()
            throw diagnosed(error)
        }
        // A needless probe could take the last connection that the server allows.
        if settings.routes == nil, settings.urls.count > 1 { refreshServer() }
        events.send(.connected)
    }

    /// A server that has too many connections says so after its greeting, where the library expects TLS or a PONG.
    private func diagnosed(_ error: NATSError) -> NATSError {
        let vague: [NATSError.Kind] = [.tlsFailed, .unreachable, .disconnected]
        guard vague.contains(error.kind), let greeted, let address = try? BrokerAddress(greeted),
            let refusal = InfoProbe.refusal(address), let limit = LibraryStatus.limitKind(refusal)
        else { return error }
        return NATSError(limit, "connect to", address.description)
    }

    private func close() {
        guard !closing else { return }
        closing = true
        for (id, subscription) in subscriptions {
            CallbackRegistry.remove(id)
            subscription.end()
        }
        let old = (handle, subscriptions.values.compactMap(\.handle))
        handle = nil
        subscriptions = [:]
        CallbackRegistry.remove(registered)
        if let connection = old.0 {
            // The library resets the socket when it closes, which discards what the kernel has not delivered.
            if let reading = socket.withLock({ $0 })?.reading, reading.isUnacknowledged || reading.hasUnsent {
                natsConnection_FlushTimeout(connection, Self.closingMax.milliseconds)
            }
            natsConnection_Close(connection)
        }
        discard(old.0, old.1)
        markClosed()
    }

    /// The library reports only the error of the last address, so a silent one hides that the broker refused the login.
    private func connect() throws(NATSError) {
        if let routes = settings.routes {
            return try routes.connect(settings) { single, server throws(NATSError) in
                greeted = single.urls.first
                try connect(with: single)
                events.update { $0.server = server }
            }
        }
        do throws(NATSError) {
            try connect(with: settingsRepeatingGreeted)
        } catch {
            guard error.kind == .unreachable, handle == nil, let greeted, greeted != settings.urls.last else {
                throw error
            }
            var reordered = settings
            reordered.urls = settings.urls.filter { $0 != greeted } + [greeted]
            try connect(with: reordered)
        }
    }

    /// After a lost signature the library goes on to the next address, which may be a silent one in another household.
    private var settingsRepeatingGreeted: NATSSettings {
        guard settings.urls.count > 1 else { return settings }
        var repeating = settings
        repeating.urls = settings.urls.flatMap { Array(repeating: $0, count: $0 == greeted ? 3 : 1) }
        return repeating
    }

    private func connect(with settings: NATSSettings) throws(NATSError) {
        let closure = UnsafeMutableRawPointer(bitPattern: registered)
        let options = try LibraryOptions(settings, inboxPrefix: inboxPrefix, closure: closure)
        var created: OpaquePointer?
        var status = NATS_ERR
        var attempt = 0
        let began = ContinuousClock.now
        repeat {
            attempt += 1
            signatureGotLost.store(false, ordering: .relaxed)
            status = withExtendedLifetime(options) { natsConnection_Connect(&created, options.handle) }
            // A server that is reloading its logins can refuse a valid one.
        } while status != NATS_OK && attempt < 8
            && (mayHaveLostSignature(status) || status == NATS_CONNECTION_AUTH_FAILED && attempt == 1)
        guard status == NATS_OK, let connection = created else {
            let address = (try? BrokerAddress(self.settings.urls.first ?? ""))?.description ?? "broker"
            let error = LibraryStatus.connectError(status, address)
            // `watchHandshakes` has cut it, and no certificate is to blame.
            if [.tlsFailed, .disconnected].contains(error.kind), settings.urls.count == 1,
                ContinuousClock.now - began >= Duration.seconds(Self.handshakeSilenceMax)
            {
                let step = status == NATS_SSL_ERROR ? "TLS handshake" : "login"
                throw NATSError(.unreachable, "connect to", address, detail: "timed out during the \(step)")
            }
            throw error
        }
        handle = connection
        adopt(connection)
        events.update { $0.link = .connected }
        for id in subscriptions.keys { try attach(id) }
    }

    private func mayHaveLostSignature(_ status: natsStatus) -> Bool {
        // With a credentials file the library signs by itself, and does not tell.
        if case .credentialsFile = settings.credentials { return status == NATS_CONNECTION_AUTH_FAILED }
        return signatureGotLost.load(ordering: .relaxed)
    }

    /// The library gives up after repeated refusals (say, rotated credentials); we do not.
    private func reopen() {
        guard !closing, handle == nil else { return }
        do throws(NATSError) {
            try settings.unlessRefused(connect)
            refreshServer()
            events.update { $0.cameBack() }
            events.send(.reconnected)
        } catch {
            if let half = handle {
                handle = nil
                markDown(error)
                natsConnection_Close(half)
                discard(half, [])
            }
            events.update {
                $0.link = .disconnected
                $0.lastError = error
                $0.refusedSince = error.kind == .authorizationViolation ? $0.refusedSince ?? .now : nil
            }
            queue.asyncAfter(deadline: .now() + .milliseconds(Int(settings.reconnectWait.milliseconds))) {
                self.reopen()
            }
        }
    }

    private func greetAny() throws(NATSError) -> NATSServerInfo {
        var failure = NATSError(.badSettings, "connect to", "broker", detail: "no address given")
        for url in settings.urls {
            do throws(NATSError) {
                let address = try BrokerAddress(url)
                let server = try InfoProbe.greet(address, timeout: settings.connectTimeout)
                let wantsTLS = settings.tls != nil || address.secure
                if server.tlsRequired, !wantsTLS { throw NATSError(.tlsRequired, "connect to", address.description) }
                if wantsTLS, !server.tlsRequired, !server.tlsAvailable {
                    throw NATSError(.tlsNotOffered, "connect to", address.description)
                }
                if server.tlsVerify, settings.tls?.certificateFile == nil {
                    throw NATSError(
                        .tlsFailed, "connect to", address.description,
                        detail: "the server requires a client certificate")
                }
                greeted = url
                return server
            } catch {
                if failure.kind != .tlsFirst { failure = InfoProbe.diagnosed(error, at: url) }
            }
        }
        throw failure
    }

    /// libnats 3.4.1 does not tell the server's version: ask the server that we ended up with.
    private func refreshServer() {
        guard let handle, let url = Self.connectedURL(of: handle) else { return }
        waitingQueue.async { [events] in
            guard let address = try? BrokerAddress(url),
                let server = try? InfoProbe.greet(address, timeout: .seconds(2))
            else { return }
            events.update { $0.server = server }
            events.send(.greeted)
        }
    }

    /// Frees handles a little later: the library's read loop may still hold them for a moment (fixed after 3.4.1).
    func discard(_ connection: OpaquePointer?, _ subscriptions: [OpaquePointer]) {
        let connection = UInt(bitPattern: connection)
        let subscriptions = subscriptions.map(UInt.init(bitPattern:))
        waitingQueue.asyncAfter(deadline: .now() + .seconds(1)) {
            for subscription in subscriptions { natsSubscription_Destroy(OpaquePointer(bitPattern: subscription)) }
            if let connection = OpaquePointer(bitPattern: connection) { natsConnection_Destroy(connection) }
        }
    }

    // MARK: - Subscriptions (on the queue)

    func subscribe(_ id: UInt, _ subscription: Subscription) throws(NATSError) {
        guard !closing else { throw NATSError(.closed, "subscribe to", subscription.subject) }
        subscriptions[id] = subscription
        guard handle != nil else { return }
        do throws(NATSError) {
            try attach(id)
        } catch {
            // The library has just given up on the connection, and `reopen` attaches every subscription again.
            guard error.kind != .disconnected else { return }
            subscriptions[id] = nil
            throw error
        }
    }

    func unsubscribe(_ id: UInt) {
        CallbackRegistry.remove(id)
        guard let old = subscriptions.removeValue(forKey: id)?.handle else { return }
        natsSubscription_Unsubscribe(old)
        discard(nil, [old])
    }

    private func attach(_ id: UInt) throws(NATSError) {
        guard let handle, var subscription = subscriptions[id] else { return }
        var created: OpaquePointer?
        let closure = UnsafeMutableRawPointer(bitPattern: id)
        let status = natsConnection_Subscribe(&created, handle, subscription.subject, onMessage, closure)
        guard status == NATS_OK, let new = created else {
            let kind: NATSError.Kind = status == NATS_CONNECTION_CLOSED ? .disconnected : .unexpected
            throw NATSError(kind, "subscribe to", subscription.subject, detail: LibraryStatus.text(status))
        }
        let limits = (Int32(clamping: subscription.countMax), Int32(clamping: subscription.bytesMax))
        natsSubscription_SetPendingLimits(new, limits.0, limits.1)
        if let old = subscription.handle { discard(nil, [old]) }
        subscription.handle = new
        subscriptions[id] = subscription
    }

    // MARK: - Publishing (on the queue)

    func publish(
        _ subject: String, reply: String?, _ payload: [UInt8], _ headers: [(String, String)]
    ) throws(NATSError) {
        try LibraryPublish.check(subject, reply, headers)
        guard !closing else { throw NATSError(.closed, "publish to", subject) }
        // Nothing is queued for later: the caller knows better than a buffer whether it still wants this sent.
        try requireLink("publish to", subject)
        guard let handle, !natsConnection_IsReconnecting(handle) else {
            throw NATSError(.disconnected, "publish to", subject)
        }
        if payload.count >= Uplink.largeWrite { socket.withLock { $0 }?.pace() }
        let status = LibraryPublish.send(handle, subject, reply, payload, headers)
        guard status == NATS_OK else { throw LibraryStatus.publishError(status, subject) }
    }

    // MARK: - Callbacks (on the library's threads)

    private func replyArrived(_ message: NATSMessage) {
        guard let token = UInt64(message.subject.dropFirst(inboxPrefix.utf8.count + 1), radix: 36),
            let dropped = replies.deliver(message, to: token)
        else { return }
        events.send(.slowConsumer(subject: message.subject, dropped: dropped))
    }

    func libraryFailed(_ status: natsStatus, _ text: String) {
        if let subject = LibraryStatus.deniedSubject(text) {
            let error = NATSError(.permissionDenied, "use subject", subject, detail: text)
            events.update { $0.lastError = error }
            replies.failAll(.permissionDenied, subject: subject, detail: text)
            events.send(.permissionDenied(error))
            checkLogin(afterDenialOf: subject, text)
        } else {
            let kind: NATSError.Kind =
                status == NATS_SLOW_CONSUMER ? .slowConsumer : LibraryStatus.connectKind(status, text)
            let error = NATSError(kind, "talk to", "broker", detail: text)
            events.update { $0.lastError = error }
            events.send(.failed(error))
        }
    }

    func libraryDisconnected(_ connection: OpaquePointer?) {
        guard let connection, UInt(bitPattern: connection) == handleAddress.load(ordering: .sequentiallyConsistent),
            markDown(NATSError(.disconnected, "talk to", "broker"))
        else { return }
        // Only now, because the library may hold its lock for a whole attempt to reconnect.
        let text = lastErrorText(connection)
        let error = NATSError(LibraryStatus.limitKind(text) ?? .disconnected, "talk to", "broker", detail: text)
        events.update { $0.lastError = error }
        events.send(.disconnected(error))
    }

    func libraryReconnected() {
        queue.async { [self] in
            // If the connection is lost again already, the library calls once more.
            guard !closing, let handle, !natsConnection_IsReconnecting(handle) else { return }
            adopt(handle)
            events.update { $0.cameBack() }
            refreshServer()
            events.send(.reconnected)
        }
    }

    func libraryClosed(_ connection: UInt?, _ text: String) {
        queue.async { [self] in
            guard !closing, let old = handle, UInt(bitPattern: old) == connection else { return }
            handle = nil
            let orphans = subscriptions.values.compactMap(\.handle)
            for id in subscriptions.keys { subscriptions[id]?.handle = nil }
            discard(old, orphans)
            let cause = NATSError(LibraryStatus.connectKind(NATS_ERR, text), "reconnect to", "broker", detail: text)
            if markDown(cause) { events.send(.disconnected(cause)) }
            events.update { $0.lastError = cause }
            queue.asyncAfter(deadline: .now() + .milliseconds(Int(settings.reconnectWait.milliseconds))) {
                self.reopen()
            }
        }
    }
}
