extension NATSConnection {
    /// Checks that the server allows this connection `count` subscriptions. A server refuses one too many with an error
    /// that makes libnats drop the connection, which would look like an outage in the middle of some later work.
    func requireSubscriptions(_ count: Int) async throws(NATSError) {
        var inboxes: [NATSSubscription] = []
        do throws(NATSError) {
            // The shared inbox is the first.
            for _ in 1..<count {
                inboxes.append(try await openDeliveryInbox(for: "the subscription check", countMax: 1, bytesMax: 1))
            }
            try await roundTrip()
        } catch {
            guard error.kind == .disconnected || error.exceedsLimit, let limit = await exceededLimit() else {
                throw error
            }
            throw NATSError(limit, "use", "the broker")
        }
        withExtendedLifetime(inboxes) {}
    }

    /// The library may not have called back yet, so it is asked as well.
    private func exceededLimit() async -> NATSError.Kind? {
        try? await onQueue { (core: NATSCore) throws(NATSError) -> NATSError.Kind? in
            if let handle = core.handle, let limit = LibraryStatus.limitKind(lastErrorText(handle)) { return limit }
            return core.events.state.lastError.flatMap { $0.exceedsLimit ? $0.kind : nil }
        }
    }
}
