import QuloudCore
import QuloudHolder
import QuloudMembership
import QuloudRuntime

/// What a node does when another one has left the network for good, or was replaced after a recovery.
package struct NodeRetirement: Sendable {
    private let owner: @Sendable () -> OwnerService?
    private let grants: Grants
    private let absences: Absences?
    /// The retired nodes that the owner has yet to hear of, each with its name.
    private let pending: StateFile<[NodeID: String]>?
    private let turn = AsyncLock()

    /// - Parameters:
    ///   - owner: nil while the owner role does not run.
    ///   - directory: nil if it never will.
    package init(
        owner: @escaping @Sendable () -> OwnerService?, grants: Grants, absences: Absences?,
        in directory: StateDirectory? = nil
    ) {
        self.owner = owner
        self.grants = grants
        self.absences = absences
        pending = directory.map { directory in
            StateFile(lines: "retired", in: directory, remedy: "run `quloud friends lost` for any former member") {
                fields in
                NodeID(hex: fields[0]).map { ($0, fields.dropFirst().joined(separator: " ")) }
            } encode: {
                "\($0) \($1)"
            }
        }
    }

    /// The replicas on it stop counting, it is no longer missed, and its successor inherits its quota. Idempotent.
    package func retire(_ retired: RetiredNode) async throws {
        try await turn.lock()
        defer { turn.unlock() }
        if let owner = owner() {
            _ = try await owner.giveUp([retired.node])
        } else if let pending {
            var nodes = pending.readOrDiscard() ?? [:]
            nodes[retired.node] = retired.name
            try pending.write(nodes)
        }
        try absences?.heard(retired.node, within: .zero, at: Timestamp(milliseconds: 0))
        guard let successor = retired.successor, let grant = grants.all[retired.node], grants.all[successor] == nil
        else { return }
        try await set(grant, for: successor, named: retired.name)
    }

    /// The quota of an invitation, which goes before an inherited one.
    package func grant(_ bytes: Int64, to member: Member) async throws {
        try await set(Grant(bytes: bytes), for: member.node, named: member.name)
    }

    private func set(_ grant: Grant, for node: NodeID, named name: String) async throws {
        try grants.set(grant, for: node)
        await owner()?.note(.grantChanged(node, name: name, bytes: UInt64(clamping: grant.bytes)))
    }

    /// Tells an owner that has just started of the nodes that left meanwhile, and have not joined again.
    package func catchUp() async throws {
        try await turn.lock()
        defer { turn.unlock() }
        guard let owner = owner(), let nodes = pending?.readOrDiscard() else { return }
        _ = try await owner.giveUp(Set(nodes.keys.filter { owner.friends.name(of: $0) == nil }))
        try pending?.write(nil)
    }
}
