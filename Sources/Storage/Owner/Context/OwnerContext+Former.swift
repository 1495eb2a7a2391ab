import QuloudCore

/// Former names, until their callers have moved to `RequestPolicy` and `DestinationClient`.
package typealias OwnerFabric = HolderChannel

extension OwnerContext {
    package var withoutWaiting: OwnerContext { with(policy.overLinks) }
    package var local: OwnerContext { with(policy.offline) }
    package var partialBroadcasts: Int { client.partialBroadcasts }
    var bypassesBroker: Bool { client.bypassesBroker }
    var waitingForBroker: OwnerContext? { client.patientPolicy.map(with) }

    package func uploading(onlyTo node: NodeID, over channel: any HolderChannel) -> OwnerContext {
        var policy = policy
        policy.exportDisk = (node, channel)
        return with(policy)
    }

    package func reconfigured(_ settings: OwnerSettings) -> OwnerContext { with(settings) }
    func reachesOthersWithoutBroker() async -> Bool { await client.reachesOthersWithoutBroker() }
    func isOutOfReach(_ error: any Error, askedAt start: Duration) -> Bool { error.isOutOfReach }

    func unlessOutOfReach<Value: Sendable>(_ request: @Sendable () async throws -> Value) async throws -> Value? {
        do { return try await request() } catch  where error.isOutOfReach { return nil }
    }
}
