import CNATS
import Dispatch
import QuloudCore
import QuloudRuntime
import QuloudSystem
import Synchronization

/// A client that logs in while nats-server reloads can get the permissions of a joining node. The server then drops its
/// subscriptions but keeps the connection, so only a new login helps. Every valid login may subscribe to its own inbox,
/// which tells this case from an ordinary denial.
extension NATSCore {
    /// Call it for each permission error of the server.
    func checkLogin(afterDenialOf subject: String, _ text: String) {
        guard settings.credentials != .none else { return }
        let isOfInbox = subject.hasPrefix(inboxPrefix) && text.contains("for Subscription")
        queue.async { [self] in
            if isOfInbox { logInAgain(because: text) } else { probeInbox() }
        }
    }

    /// The library keeps only its newest error, which may have replaced the denial of the inbox. This provokes it again.
    private func probeInbox() {
        guard let handle, !isLoginDue, events.state.link == .connected else { return }
        var probe: OpaquePointer?
        natsConnection_SubscribeSync(&probe, handle, inbox(replies.makeToken()))
        guard let probe else { return }
        natsSubscription_Unsubscribe(probe)
        discard(nil, [probe])
    }

    /// The pauses grow, because an external broker may really deny the inbox.
    private func logInAgain(because text: String) {
        guard !isLoginDue else { return }
        isLoginDue = true
        let pause = Int(loginPauses.next().milliseconds)
        queue.asyncAfter(deadline: .now() + .milliseconds(pause)) { [weak self] in
            guard let self else { return }
            isLoginDue = false
            guard let current = socket.withLock({ $0 }) else { return }
            abandon(current, because: text)
        }
    }
}
