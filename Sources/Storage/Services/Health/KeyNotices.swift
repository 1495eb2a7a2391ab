/// A worker whose approval the owner has withdrawn.
package struct RevokedWorker: Codable, Sendable, Equatable {
    package var node: String
    package var name: String
    package var at: Int64
    /// Vaults for which enough trustees may still follow a policy that approves the worker.
    package var unsettledVaults: [String]

    package init(node: String, name: String, at: Int64, unsettledVaults: [String]) {
        (self.node, self.name, self.at, self.unsettledVaults) = (node, name, at, unsettledVaults)
    }
}

/// A vault whose keys are older than `[owner] rotate_after`.
package struct OldKey: Codable, Sendable, Equatable {
    package var vault: String
    /// When the keys were created.
    package var since: Int64

    package init(vault: String, since: Int64) { (self.vault, self.since) = (vault, since) }
}
