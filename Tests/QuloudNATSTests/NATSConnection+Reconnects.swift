import QuloudNATS

extension NATSConnection {
    /// libnats reports every connection's loss on one thread, so the state can say "connected" long after a server
    /// has stopped. Only the count tells the new link from the old.
    func waitUntilReconnected(times: Int = 1) async throws {
        let end = ContinuousClock.now + .seconds(120)
        while state.reconnects < times, .now < end { try await Task.sleep(for: .milliseconds(20)) }
        try await waitUntilConnected(timeout: .seconds(20))
    }
}
