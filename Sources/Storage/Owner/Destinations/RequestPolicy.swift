import QuloudCore

/// How one piece of work asks destinations. By default it waits for a broker that is away, for as long as the settings
/// say.
package struct RequestPolicy: Sendable {
    /// While the broker is away and any holder is linked, requests go to the linked ones. The others are out of reach.
    package var goesOnOverLinks = false
    /// The broker is not waited for, because own stores can do the work.
    package var goesOnWithStores = false
    /// When false, a chunk that the catalog does not keep is unavailable, and no holder is asked for it.
    package var asksHolders = true
    /// Whether a peer that lets a long deadline pass is unresponsive. Otherwise it is only busy.
    package var countsSilence = true
    /// A holder in this process that only this work reaches. It also hears this work's broadcasts.
    package var exportDisk: (node: NodeID, channel: any HolderChannel)?

    package init() {}

    /// For work that can make do with some of the holders.
    package var overLinks: RequestPolicy {
        var policy = self
        policy.goesOnOverLinks = true
        return policy
    }

    /// For a restore, whose own downloads may be what keeps a holder from answering.
    package var restoring: RequestPolicy {
        var policy = overLinks
        policy.countsSilence = false
        return policy
    }

    /// For reading manifests without the network.
    package var offline: RequestPolicy {
        var policy = self
        policy.asksHolders = false
        return policy
    }
}

extension Error {
    /// Whether a request failed only because its holder could not be asked, so that work can go on with the others. Not
    /// so if the broker was waited for in vain: then no holder had a link, and the work fails.
    package var isOutOfReach: Bool { (self as? FabricError)?.leavesOthers == true }
}

/// What `request` returns; nil if its holder is out of reach.
func unlessOutOfReach<Value: Sendable>(_ request: @Sendable () async throws -> Value) async throws -> Value? {
    do { return try await request() } catch  where error.isOutOfReach { return nil }
}

/// What `request` returns; nil if its holder fails it. A failure of the broker is thrown: it says nothing about the holder.
func unlessHolderFails<Value: Sendable>(_ request: @Sendable () async throws -> Value) async throws -> Value? {
    do { return try await request() } catch let error as FabricError where !error.isOfBroker {
        try Task.checkCancellation()
        return nil
    }
}
