import QuloudCore
import QuloudSystem
import Synchronization

/// The state that a link's users share with its thread. Each change wakes the thread.
final class LinkControl: Sendable {
    struct Handlers: Sendable {
        let receive: @Sendable (LinkFrame, Duration) -> Void
        let closed: @Sendable (LinkError) -> Void
    }

    private struct State {
        var queue = SendQueue()
        var isStarted = false
        /// Until the thread takes them.
        var handlers: Handlers?
        /// The first reason to end the link.
        var ending: LinkError?
        var isReleased = false
        var sockets: [TCPSocket] = []
        /// Of the sockets that have gone.
        var pastProgress: UInt64 = 0
        /// Further connections, until the thread takes them.
        var strands: [(TLSStream, StrandRegistry.Permit)] = []
        var wantsWidening = false
        var flow: EvenFlow?
    }

    let poller: Poller
    private let remote: Endpoint
    private let state = Mutex(State())

    init(poller: Poller, socket: TCPSocket, remote: Endpoint) {
        self.poller = poller
        self.remote = remote
        state.withLock { $0.sockets = [socket] }
    }

    var ending: LinkError? { state.withLock { $0.ending } }
    var flow: EvenFlow? { state.withLock { $0.flow } }
    var hasSmallFrames: Bool { state.withLock { $0.queue.hasSmall } }
    var hasLargeFrames: Bool { state.withLock { $0.queue.hasLarge } }
    var progress: UInt64 { state.withLock { $0.sockets.reduce($0.pastProgress) { $0 + $1.progress } } }
    var sockets: [TCPSocket] { state.withLock { $0.sockets } }
    /// No user has the link any more, so none can start it.
    var isReleased: Bool { state.withLock { $0.isReleased } }

    // MARK: For users

    func start(_ handlers: Handlers) {
        state.withLock { state in
            precondition(!state.isStarted, "a link is started once")
            state.isStarted = true
            state.handlers = handlers
        }
        poller.wake()
    }

    /// Returns why the frame was not queued, if the link has ended.
    func enqueue(_ frame: LinkFrame, from sender: SendQueue.Sender?) -> LinkError? {
        defer { poller.wake() }
        return state.withLock { state -> LinkError? in
            if let ending = state.ending { return ending }
            state.queue.append(frame, from: sender)
            if state.queue.isOverfull {
                state.ending = LinkError(.closed, "closed the link to \(remote), which does not keep up with reading")
            }
            return nil
        }
    }

    func spread(by flow: EvenFlow) { state.withLock { $0.flow = flow } }

    func withdraw(_ sender: SendQueue.Sender) { state.withLock { $0.queue.withdraw(sender) } }

    /// Returns the reason that counts, which is the first.
    @discardableResult
    func end(_ reason: LinkError) -> LinkError {
        defer { poller.wake() }
        return state.withLock { state -> LinkError in
            let first = state.ending ?? reason
            state.ending = first
            return first
        }
    }

    func release() {
        state.withLock { $0.isReleased = true }
        poller.wake()
    }

    // MARK: Further connections

    /// Has the thread ask the peer for more.
    func widen() {
        state.withLock { $0.wantsWidening = true }
        poller.wake()
    }

    func takeWidening() -> Bool { state.withLock { exchange(&$0.wantsWidening, with: false) } }

    func add(_ stream: TLSStream, _ permit: StrandRegistry.Permit) {
        permit.hasJoined.store(true, ordering: .releasing)
        TCPTuning.prepareForLoss(stream.socket.number, isDistant: true)
        state.withLock { state in
            guard state.ending == nil else { return }
            state.strands.append((stream, permit))
            state.sockets.append(stream.socket)
        }
        poller.wake()
    }

    func takeStrands() -> [(TLSStream, StrandRegistry.Permit)] { state.withLock { exchange(&$0.strands, with: []) } }

    func forget(_ socket: TCPSocket) {
        state.withLock { state in
            state.sockets.removeAll { $0 === socket }
            state.pastProgress += socket.progress
        }
    }

    // MARK: For the thread

    func closeSockets() {
        _ = takeStrands()
        for socket in sockets { socket.close() }
    }

    func restartLargeFrame() { state.withLock { $0.queue.restartLarge() } }

    func takeHandlers() -> Handlers? { state.withLock { $0.handlers.take() } }

    func takeBatch(fragmentsMax: Int, withSmall: Bool = true) -> SendQueue.Batch {
        state.withLock { $0.queue.takeBatch(fragmentsMax: fragmentsMax, withSmall: withSmall) }
    }

    /// Drops all frames, and returns the senders that wait for them.
    func clearQueue() -> [SendQueue.Sender] {
        state.withLock { state -> [SendQueue.Sender] in
            defer { state.queue = SendQueue() }
            return state.queue.senders
        }
    }
}
