import Dispatch
import QuloudSystem

extension NATSConnection {
    /// Sends a request and waits for its first reply on the connection's shared inbox.
    ///
    /// `timeout` counts from when the server has read the request until it has the answer: what both need on a slow link comes
    /// on top. Cancelling stops the waiting; the request may still be carried out.
    /// - Throws: `noResponders`, `timeout`, `payloadTooLarge`, `permissionDenied`, `disconnected` (also when the link goes
    ///   down before the reply: the request may have been carried out), `closed`, `cancelled`.
    package func request(
        _ subject: String, payload: [UInt8] = [], headers: [(String, String)] = [], timeout: Duration
    ) async throws(NATSError) -> NATSMessage {
        let core = core
        let token = core.replies.makeToken()
        let reply = core.inbox(token)
        // Most answers come sooner than it is worth asking whether the request was read.
        return try await awaitReply(token, "publish to", subject, overdueAfter: min(timeout, .seconds(1))) {
            core.examine(token, subject, timeout)
        } send: {
            core.queue.async {
                do throws(NATSError) {
                    try core.publish(subject, reply: reply, payload, headers)
                } catch {
                    core.replies.finish(token, .failure(error))
                }
            }
        }
    }

    /// Calls `send` and waits until the token is finished, the connection is lost or closed, or the task is cancelled.
    /// - Parameter overdue: finishes the token or extends its deadline.
    func awaitReply(
        _ token: UInt64, _ operation: String, _ subject: String, overdueAfter delay: Duration,
        overdue: @escaping @Sendable () -> Void, send: @escaping @Sendable () -> Void
    ) async throws(NATSError) -> NATSMessage {
        let core = core
        let cancelled = ReplyTable.Outcome.failure(NATSError(.cancelled, "request", subject))
        let outcome: ReplyTable.Outcome = await withTaskCancellationHandler {
            await withCheckedContinuation { (continuation: CheckedContinuation<ReplyTable.Outcome, Never>) in
                core.replies.wait(token, subject: subject, until: .now + delay, continuation, overdue: overdue)
                guard !Task.isCancelled else { return core.replies.finish(token, cancelled) }
                do throws(NATSError) {
                    try core.requireLink(operation, subject)
                    send()
                } catch {
                    core.replies.finish(token, .failure(error))
                }
            }
        } onCancel: {
            core.replies.finish(token, cancelled)
        }
        core.replies.handOver()
        return try outcome.get()
    }

    /// Opens an inbox that takes many replies, bounded in number and bytes, on the connection's shared subscription.
    /// - Parameter purpose: the subject that is asked, for error messages and permission errors.
    package func openInbox(for purpose: String, countMax: Int, bytesMax: Int) -> NATSSubscription {
        let replies = core.replies
        let token = replies.makeToken()
        let mailbox = NATSMailbox(countMax: countMax, bytesMax: bytesMax, sweeper: core.sweeper)
        replies.collect(token, subject: purpose, into: mailbox)
        return NATSSubscription(subject: core.inbox(token), mailbox: mailbox) { replies.close(token, purpose) }
    }

    /// The same with a subscription of its own: JetStream delivers under the stored message's subject, so the shared
    /// one could not tell whose delivery it is.
    package func openDeliveryInbox(
        for purpose: String, countMax: Int, bytesMax: Int
    ) async throws(NATSError) -> NATSSubscription {
        try await openSubscribedInbox(for: purpose, isPull: true, countMax: countMax, bytesMax: bytesMax)
    }

    /// The same for asking a peer over a connection whose other inboxes it must not learn.
    func openSeparateInbox(
        for purpose: String, countMax: Int, bytesMax: Int
    ) async throws(NATSError) -> NATSSubscription {
        try await openSubscribedInbox(for: purpose, isPull: false, countMax: countMax, bytesMax: bytesMax)
    }

    private func openSubscribedInbox(
        for purpose: String, isPull: Bool, countMax: Int, bytesMax: Int
    ) async throws(NATSError) -> NATSSubscription {
        try core.requireLink("publish to", purpose)
        let replies = core.replies
        let token = replies.makeToken()
        let mailbox = NATSMailbox(countMax: countMax, bytesMax: bytesMax, sweeper: core.sweeper)
        let subject = isPull ? core.deliveryInbox(token) : core.separateInbox(token)
        let subscription = try await subscribe(subject, into: mailbox, countMax: countMax, bytesMax: bytesMax)
        // Known to the table as well, so that a lost link or a denied request ends it.
        replies.collect(token, subject: purpose, into: mailbox, isPull: isPull)
        // The subscription ends with the inbox.
        return NATSSubscription(subject: subscription.subject, mailbox: mailbox) {
            withExtendedLifetime(subscription) { replies.close(token, purpose) }
        }
    }
}
