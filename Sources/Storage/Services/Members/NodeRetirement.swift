import QuloudCore
import QuloudHolder

/// What a node does when another one has left the fabric for good, or was replaced after a recovery.
package struct NodeRetirement: Sendable {
    private let owner: OwnerService?
    private let grants: Grants
    private let absences: Absences?

    package init(owner: OwnerService?, grants: Grants, absences: Absences?) {
        (self.owner, self.grants, self.absences) = (owner, grants, absences)
    }

    /// The replicas on it stop counting, it is no longer missed, and its successor inherits its quota. Idempotent.
    package func retire(_ retired: RetiredNode) async throws {
        _ = try await owner?.giveUp([retired.node])
        try absences?.heard(retired.node, within: .zero, at: Timestamp(milliseconds: 0))
        guard let successor = retired.successor, let grant = grants.all[retired.node], grants.all[successor] == nil
        else { return }
        try grants.set(grant, for: successor)
        await owner?.note(.grantChanged(successor, name: retired.name, bytes: UInt64(clamping: grant.bytes)))
    }
}
