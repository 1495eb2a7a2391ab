import QuloudCore
import QuloudRuntime

extension OwnerFabric {
    /// For callers who should not wait out an outage. Any other error is left for the real work to meet and report.
    package func isBrokerAway(for patience: Duration, on time: any TimeSource) async throws -> Bool {
        do {
            return try await time.limit(patience) { try await self.brokerTime() } == nil
        } catch let error as FabricError {
            try Task.checkCancellation()
            return error.isOfBroker || error == .notConnected
        }
    }
}
