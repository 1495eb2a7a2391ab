import QuloudCore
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
    }

    let poller: Poller
    private let remote: Endpoint
    private let state = Mutex(State())

    init(poller: Poller, remote: Endpoint) {
        self.poller = poller
        self.remote = remote
    }

    var ending: LinkError? { state.withLock { $0.ending } }
    var hasFrames: Bool { state.withLock { !$0.queue.isEmpty } }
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

    // MARK: For the thread

    func takeHandlers() -> Handlers? { state.withLock { $0.handlers.take() } }

    func takeBatch(fragmentsMax: Int) -> SendQueue.Batch {
        state.withLock { $0.queue.takeBatch(fragmentsMax: fragmentsMax) }
    }

    /// Drops all frames, and returns the senders that wait for them.
    func clearQueue() -> [SendQueue.Sender] {
        state.withLock { state -> [SendQueue.Sender] in
            defer { state.queue = SendQueue() }
            return state.queue.senders
        }
    }
}
