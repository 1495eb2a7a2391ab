import QuloudCore

/// Former names, until their callers have moved to `RequestPolicy` and `DestinationClient`.
package typealias OwnerFabric = HolderChannel

extension OwnerContext {
    package func uploading(onlyTo node: NodeID, over channel: any HolderChannel) -> OwnerContext {
        var policy = policy
        policy.exportDisk = (node, channel)
        return with(policy)
    }
}
