import QuloudCore
import QuloudOwner

/// A place that had the lost machine's backups, and that the recovery has not heard from.
package struct AwaitedSource: Codable, Sendable, Equatable {
    package enum Phrase: String, Codable, Sendable, CaseIterable { case doubted, replaced }

    /// The id of the store or member; all zeros for the network.
    package var id: String
    /// What `quloud recover --without` calls it.
    package var name: String
    /// "disk", "bucket", "remote", "member", or "network" for holders that are not known one by one.
    package var kind: RecoverySource.Kind
    /// A disk's folder, or the address of a bucket or remote.
    package var place: String?
    package var endpoint: String?
    package var region: String?
    /// It can be asked only once this machine is in its network again.
    package var needsNetwork: Bool
    /// The lost machine's network, through which it is reached; nil for a store, or if this machine has joined one.
    package var network: FormerNetwork?
    /// Why it cannot be read, if it is within reach.
    package var problem: String?
    /// "doubted" if it has no catalog head under this machine's recovery phrase; "replaced" if any source has shown that
    /// there is a later phrase; nil otherwise.
    package var phrase: Phrase?

    package init(_ source: RecoverySource, needsNetwork: Bool = false, problem: String? = nil) {
        (id, name, kind) = (source.id.description, source.name, source.kind)
        (self.needsNetwork, self.problem) = (needsNetwork, problem)
        place = source.site?.place
        if kind == .bucket { (endpoint, region) = (source.site?.endpoint, source.site?.region) }
    }

    package mutating func note(_ phrase: Phrase) {
        self.phrase = phrase
        switch phrase {
        case .doubted: problem = "it has no snapshot list under this recovery phrase, which may have been replaced"
        case .replaced: problem = "this recovery phrase has been replaced, and only the new one opens later backups"
        }
    }
}

/// Chunks that a recovery has not found, while places that may have them have not been searched.
package struct UncheckedData: Codable, Sendable, Equatable {
    package var chunks: Int
    /// The names of those places.
    package var places: [String]
}
