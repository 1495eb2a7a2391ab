import QuloudCrypto

/// An owner's own log, as far as witnesses are shown it.
package protocol OwnLog: Sendable {
    /// The newest checkpoint, signed; `nil` while there is no log.
    func newestCheckpoint() async throws -> SignedNote?
    /// In their order.
    /// - Parameter nodes: of the tree as it is.
    func hashes(of nodes: [MerkleNode]) async throws -> [Bytes32]
}

extension OwnLog {
    /// The hashes of a root or a proof.
    package func hashes(_ plan: MerklePlan) async throws -> [Bytes32] {
        plan.hashes(from: try await hashes(of: plan.nodes))
    }

    /// How a checkpoint of this owner stands to the log as it is now.
    package func place(of other: Checkpoint) async throws -> LogPlace {
        guard let newest = try await newestCheckpoint().map({ try Checkpoint(text: $0.text) }) else { return .ahead }
        // Another key's, from before the owner took new words.
        guard other.origin == newest.origin else { return .foreign }
        guard other.size <= newest.size else { return .ahead }
        let root = other.size == newest.size ? newest.root : try await hashes(.root(of: other.size)).first
        return root == other.root ? .within : .forked
    }
}

/// How a checkpoint that an owner signed stands to the log that it has.
package enum LogPlace: Sendable, Equatable {
    /// The log has it, or had it.
    case within
    /// The log is shorter: this is an old copy, or somebody else went on.
    case ahead
    /// The log was another one at that size.
    case forked
    /// It is of another log.
    case foreign
}
