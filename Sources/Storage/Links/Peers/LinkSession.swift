import QuloudCore
import Synchronization

/// Requests and responses in both directions on one link. It closes the link when that falls silent.
final class LinkSession: Sendable {
    struct Response: Sendable {
        let message: LinkMessage
        /// As in `Link.start`.
        let took: Duration
    }

    struct Handlers: Sendable {
        let hello: @Sendable (LinkSession, LinkHello) -> Void
        /// Calls `respond`, or stays silent.
        let request: @Sendable (LinkSession, LinkMessage, _ id: UInt32) async -> Void
        let closed: @Sendable (LinkSession, LinkError) -> Void
    }

    private struct Waiter: Sendable {
        let response = Promise<Response>()
        /// Fulfilled with the response, or at the watchdog's next look.
        let roused = Promise<Void>()

        func end(_ result: Result<Response, any Error>) {
            response.fulfil(result)
            roused.fulfil(.success(()))
        }
    }

    private struct State {
        var lastID: UInt32 = 0
        var waiting: [UInt32: Waiter] = [:]
        var working: [UInt32: Task<Void, Never>] = [:]
        var frames: UInt64 = 0
        var usedAt: Duration
        var heardAt: Duration = .zero
        var watchdog: Task<Void, Never>?
        var failure: LinkError?
        var ownFeatures: Set<LinkFeature> = []
        var peerFeatures: Set<LinkFeature> = []
        var isIdle: Bool { waiting.isEmpty && working.isEmpty }

        /// The first of so many in a row. 0 is for frames that need no response.
        mutating func takeIDs(_ count: Int) -> UInt32 {
            if lastID > .max - UInt32(count) { lastID = 0 }
            defer { lastID += UInt32(count) }
            return lastID + 1
        }
    }

    /// Of one peer at a time; more are dropped, as on the relay.
    private static let requestsMax = 64
    /// Fewer bytes than this are only pings and requests. Several links may share a line of 64 kbit/s.
    private static let busy: UInt64 = 2 << 10
    private static let greeting: Duration = .seconds(15)
    /// More is likely to follow for so long, and should find out at once if the link has died.
    private static let watchedFor: Duration = .seconds(30)

    let isIncoming: Bool
    /// Both sides dialled at the same time.
    let isPunched: Bool
    var isLocal: Bool { isOnLAN || leadsToLAN.value }
    /// This is a command's link to its daemon, which has a link to the peer on the LAN.
    let leadsToLAN = Latest(false)
    let openedAt: Duration
    /// Bound the chunks that wait in memory for a slow line.
    let retrievals = ByteGate(capacity: 8)
    let forwards = ByteGate(capacity: 8)
    private let isOnLAN: Bool
    private let link: any Link
    private let time: any TimeSource
    private let greeted = Promise<LinkHello>()
    private let state: Mutex<State>

    init(_ link: any Link, isIncoming: Bool, isPunched: Bool = false, isLocal: Bool, time: any TimeSource) {
        (self.link, self.isIncoming, isOnLAN, self.time) = (link, isIncoming, isLocal, time)
        self.isPunched = isPunched
        openedAt = time.uptime
        state = Mutex(State(usedAt: time.uptime))
    }

    var peer: NodeID { link.peer }
    var remote: Endpoint { link.remote }
    /// The peer's first.
    var hello: LinkHello? { greeted.current }
    var isOpen: Bool { state.withLock { $0.failure == nil } }
    /// The link to a holder on the LAN ended without a goodbye. The daemon ends a command's link when its own falls
    /// silent, and gives no reason.
    var hasLostLocalHolder: Bool {
        guard let failure = state.withLock(\.failure), isLocal, hello?.serves == true else { return false }
        return failure.kind == .silent || leadsToLAN.value
    }
    var isIdle: Bool { state.withLock(\.isIdle) }
    /// When the last frame arrived.
    var heardAt: Duration { state.withLock(\.heardAt) }

    /// Returns once the peer has said hello, which also shows that it accepts this node.
    func open(saying hello: LinkHello, _ handlers: Handlers) async throws(LinkError) {
        link.start { [self] frame, took in
            receive(frame, took, handlers)
        } closed: { [self] error in
            handlers.closed(self, end(error))
        }
        post(.hello(hello))
        do throws(LinkError) {
            guard try await wait(for: greeted, within: Self.greeting) != nil else {
                throw LinkError(.silent, "the other node did not say hello")
            }
        } catch {
            close(error)
            throw error
        }
    }

    func post(_ message: LinkMessage) { link.post(message.frame(id: 0)) }

    /// Tells the peer, unless that was done before.
    func announce(_ feature: LinkFeature) {
        if state.withLock({ $0.ownFeatures.insert(feature).inserted }) { post(.feature(feature)) }
    }

    func hasPeer(_ feature: LinkFeature) -> Bool { state.withLock { $0.peerFeatures.contains(feature) } }

    func close(_ reason: LinkError) {
        end(reason)
        link.close()
    }

    // MARK: Asking

    /// nil when the peer did not respond in time although the link worked to the end.
    func request(_ message: LinkMessage, timeout: Duration) async throws(LinkError) -> Response? {
        let (id, waiter) = try expect()
        defer {
            state.withLock { $0.waiting[id] = nil }
            if waiter.response.current == nil { link.post(LinkMessage.cancel.frame(id: id)) }
        }
        try await send(message.frame(id: id))
        return try await response(for: waiter, timeout: timeout)
    }

    /// Returns the request's id. The responses wait in memory until they are taken, or `end(_:id:)` is called.
    func begin(_ stream: StreamRequest) throws(LinkError) -> UInt32 {
        let id: Result<UInt32, LinkError> = state.withLock { state in
            if let failure = state.failure { return .failure(failure) }
            let id = state.takeIDs(1 + stream.chunks.count)
            for response in stream.responses(to: id) { state.waiting[response.id] = Waiter() }
            return .success(id)
        }
        link.post(LinkMessage.stream(stream).frame(id: try id.get()))
        watch()
        return try id.get()
    }

    /// Takes one response of a stream; as `request`.
    func response(_ id: UInt32, timeout: Duration) async throws(LinkError) -> Response? {
        guard let waiter = state.withLock({ $0.waiting[id] }) else { throw LinkError(.closed, "the stream has ended") }
        let response = try await response(for: waiter, timeout: timeout)
        if response != nil { state.withLock { $0.waiting[id] = nil } }
        return response
    }

    /// Drops the responses that were not taken, and cancels those that have not come.
    func end(_ stream: StreamRequest, id: UInt32) {
        let left = state.withLock { state in
            stream.responses(to: id).compactMap { state.waiting.removeValue(forKey: $0.id) }
        }
        if left.contains(where: { $0.response.current == nil }) { link.post(LinkMessage.cancel.frame(id: id)) }
        for waiter in left { waiter.end(.failure(LinkError(.closed, "the stream has ended"))) }
    }

    private func response(for waiter: Waiter, timeout: Duration) async throws(LinkError) -> Response? {
        let response = waiter.response
        if let early = response.current { return early }
        // From here, since a slow line moves too little during one round trip.
        var progress = link.progress
        let deadline = time.uptime + timeout
        // Nearly every response comes before the watchdog's next look, and so costs no timer and no tasks.
        if timeout > SilenceRule.interval { try? await waiter.roused.value() }
        if let response = try await wait(for: response, within: max(.zero, deadline - time.uptime)) { return response }
        try await roundTrip()
        // The pong overtakes chunks, so the response may be among those that are still arriving.
        let end = time.uptime + LinkPace.longest
        while response.current == nil, link.progress >= progress + Self.busy, time.uptime < end {
            progress = link.progress
            _ = try await wait(for: response, within: .seconds(4))
        }
        return response.current
    }

    /// The watchdog ends the wait on a dead link; the limit is for a peer that talks and never answers.
    private func roundTrip() async throws(LinkError) {
        let (id, pong) = try expect()
        defer { state.withLock { $0.waiting[id] = nil } }
        link.post(LinkMessage.ping.frame(id: id))
        _ = try await wait(for: pong.response, within: .seconds(30))
    }

    private func expect() throws(LinkError) -> (UInt32, Waiter) {
        let waiter = Waiter()
        let id: Result<UInt32, LinkError> = state.withLock { state in
            if let failure = state.failure { return .failure(failure) }
            let id = state.takeIDs(1)
            state.waiting[id] = waiter
            return .success(id)
        }
        watch()
        return (try id.get(), waiter)
    }

    private func wait<Value: Sendable>(
        for promise: Promise<Value>, within patience: Duration
    ) async throws(LinkError) -> Value? {
        if let value = promise.current { return value }
        do {
            return try await time.limit(patience) { try await promise.value() }
        } catch {
            throw error as? LinkError ?? LinkError(.closed, "cancelled")
        }
    }

    private func send(_ frame: LinkFrame) async throws(LinkError) {
        if frame.isLarge { try await link.send(frame) } else { link.post(frame) }
    }

    // MARK: Answering

    /// A response that is lost is asked for again.
    func respond(_ message: LinkMessage, to id: UInt32) async { try? await send(message.frame(id: id)) }

    /// Cancels the work on the peer's requests, and waits for its end.
    func finishWork() async {
        let tasks = state.withLock { $0.working.sorted { $0.key < $1.key }.map(\.value) }
        for task in tasks { task.cancel() }
        for task in tasks { await task.value }
    }

    private func receive(_ frame: LinkFrame, _ took: Duration, _ handlers: Handlers) {
        let now = time.uptime
        state.withLock { state in
            state.frames += 1
            state.heardAt = now
        }
        let parsed: LinkMessage?
        do throws(WireError) { parsed = try LinkMessage.parse(frame) } catch {
            return close(LinkError(.garbled, "the other node sent a malformed frame: \(error)"))
        }
        guard let message = parsed else { return }
        switch message {
        case .hello(let hello):
            greeted.fulfil(.success(hello))
            handlers.hello(self, hello)
        case .ping: link.post(LinkMessage.pong.frame(id: frame.id))
        case .cancel: state.withLock { $0.working[frame.id] }?.cancel()
        case .pong, .answer, .directions:
            state.withLock { $0.waiting[frame.id] }?.end(.success(Response(message: message, took: took)))
        case .feature(let feature): state.withLock { _ = $0.peerFeatures.insert(feature) }
        case .question, .get, .stream, .notice, .introduce, .introduced: work(on: message, frame.id, handlers)
        }
    }

    private func work(on request: LinkMessage, _ id: UInt32, _ handlers: Handlers) {
        state.withLock { state in
            guard state.failure == nil, state.working.count < Self.requestsMax, state.working[id] == nil else { return }
            state.working[id] = Task { [self] in
                await handlers.request(self, request, id)
                self.state.withLock { $0.working[id] = nil }
            }
        }
        watch()
    }

    // MARK: Silence

    /// Checks for a while that the link is alive. An idle link is left to the carrier's keepalive.
    func watch() {
        let now = time.uptime
        state.withLock { state in
            state.usedAt = now
            guard state.watchdog == nil, state.failure == nil else { return }
            state.watchdog = Task { [self] in await lookForSilence() }
        }
    }

    private func lookForSilence() async {
        var rule = SilenceRule(frames: state.withLock(\.frames), progress: link.progress)
        while (try? await time.sleep(for: isLocal ? SilenceRule.intervalOnLAN : SilenceRule.interval)) != nil {
            switch rule.look(frames: state.withLock(\.frames), progress: link.progress) {
            case .dead: return close(LinkError(.silent, "the other node fell silent"))
            case .ping: post(.ping)
            case .wait: break
            }
            for (_, waiter) in state.withLock(\.waiting).sorted(by: { $0.key < $1.key }) {
                waiter.roused.fulfil(.success(()))
            }
            let now = time.uptime
            let isOver = state.withLock { state in
                guard state.isIdle, now - state.usedAt >= Self.watchedFor else { return false }
                state.watchdog = nil
                return true
            }
            if isOver { return }
        }
    }

    /// Returns the first reason.
    @discardableResult
    private func end(_ reason: LinkError) -> LinkError {
        let before = state.withLock { state in
            defer { state.failure = state.failure ?? reason }
            return state
        }
        if let first = before.failure { return first }
        greeted.fulfil(.failure(reason))
        for (_, waiter) in before.waiting.sorted(by: { $0.key < $1.key }) { waiter.end(.failure(reason)) }
        for (_, task) in before.working.sorted(by: { $0.key < $1.key }) { task.cancel() }
        before.watchdog?.cancel()
        return reason
    }
}
