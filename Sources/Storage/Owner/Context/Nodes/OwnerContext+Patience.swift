import QuloudCore

extension OwnerContext {
    /// Asks a node, for `headPatience`. During a recovery, it asks again, for ever longer, while the node is connected:
    /// disks take long to spin up, and a missing answer would cost copies or whole snapshots.
    func askWhileConnected<Answer: Sendable>(
        _ node: NodeID, _ ask: @Sendable (_ timeout: Duration) async throws(FabricError) -> Answer
    ) async throws(FabricError) -> Answer {
        let (start, outages) = (time.uptime, client.outagesFromNow())
        var timeout = settings.placement.headPatience
        while true {
            do throws(FabricError) {
                return try await ask(timeout)
            } catch {
                guard destinations[node].recovery == .awaited, !Task.isCancelled, error.isSilence else { throw error }
                let waited = time.uptime - start
                let mayReturn =
                    waited < RecoveryWait.reconnectTime && (error.kind == .nobody || outages.peersAreReconnecting)
                let isConnected = mayReturn ? true : await Greeting(self).isConnected(node)
                guard isConnected, waited < RecoveryWait.timeout else {
                    destinations.apply(.recovery(.givenUp), to: node)
                    throw error
                }
                // A request can also time out at once, when the broker goes.
                try? await time.sleep(for: .seconds(1))
                timeout = max(timeout, waited)
            }
        }
    }
}
