import QuloudCore
import QuloudOwner

/// What each destination has of one backup set.
package struct SetCopies: Codable, Sendable, Equatable {
    package struct Copy: Codable, Sendable, Equatable {
        package enum State: String, Codable, Sendable, CaseIterable {
            case current, overdue, behind, missing, unchecked, excluded
        }

        package enum Doubt: String, Codable, Sendable, CaseIterable {
            case unreachable, unasked, incomplete
            case rehearsalFailed = "rehearsal_failed"
            case leasesExpired = "leases_expired"
            case sameDisk = "same_disk"
        }

        /// The name of an own store, or "@members".
        package var destination: String
        /// "current" if it has the set's newest snapshot, "overdue" if even that one is late, "behind" if it has an
        /// older one, "missing" if it has none, "unchecked" if a recovery has not searched it, or "excluded" by `to`.
        package var state: State
        /// The newest snapshot that is whole there; nil if there is none.
        package var snapshot: String?
        /// When that snapshot was made.
        package var snapshotAt: Int64?
        /// Why that snapshot cannot be relied on: "unreachable", "rehearsal_failed", "leases_expired", "same_disk" as
        /// its files, "incomplete" if it lacks files, or "unasked" since the node started; nil otherwise.
        package var doubt: Doubt?
        /// It is at another site, and a recovery could use it.
        package var survivesSiteLoss = false
        /// Every replica of that snapshot there has passed a proof since then; nil if one has not.
        package var provedAt: Int64?
        /// The fraction of those replicas that have passed a proof; nil until they are counted.
        package var provedShare: Double?
        /// When one of them last passed a proof.
        package var lastProofAt: Int64?
        /// Stored bytes of the set's newest snapshot that it lacks; nil if there are none, or that is not known.
        package var lackingBytes: Int64?

        package init(destination: String, state: State) { (self.destination, self.state) = (destination, state) }
    }

    package var set: String
    /// One for each own store that is written to, and then one for the members if the node has a network.
    package var destinations: [Copy]
    /// When the newest snapshot was made that would survive the loss of this site; nil if none would.
    package var offSiteAt: Int64?

    package init(set: String, destinations: [Copy], offSiteAt: Int64? = nil) {
        (self.set, self.destinations, self.offSiteAt) = (set, destinations, offSiteAt)
    }
}

extension SetCopies.Copy {
    mutating func describe(_ copy: WholeCopy) {
        snapshot = copy.snapshot.id.description
        snapshotAt = copy.snapshot.createdAt.milliseconds
        guard let proofs = copy.proofs, proofs.proved + proofs.unproved > 0 else { return }
        provedShare = Double(proofs.proved) / Double(proofs.proved + proofs.unproved)
        lastProofAt = proofs.times?.upperBound.milliseconds
        if proofs.unproved == 0 { provedAt = proofs.times?.lowerBound.milliseconds }
    }
}
