import QuloudCore
import QuloudMembership
import QuloudOwner
import QuloudServices

/// `quloud vault trust`: which nodes hold the key to a vault together.
package struct TrustVaultRequest: Operation {
    package static let name = "trust-vault"
    package static let fabricNeed = FabricNeed.always

    package var vault: String
    /// Names of friends, or ids; none: nobody from now on.
    package var trustees: [String]
    /// nil: more than half of them.
    package var needed: Int?
    /// What this owner is called to readers; nil for the machine's name.
    package var owner: String?

    package init(_ vault: String, trustees: [String], needed: Int? = nil, owner: String? = nil) {
        (self.vault, self.trustees, self.needed, self.owner) = (vault, trustees, needed, owner)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> TrustReport {
        let service = try node.owner()
        guard !trustees.isEmpty else {
            return TrustReport(vault, try await TrustService(service).endTrust(of: vault), node)
        }
        await node.askForFriends()
        let nodes = try await resolve(node, service)
        do {
            let round = try await TrustService(service).entrust(
                vault, to: nodes, needed: needed ?? nodes.count / 2 + 1, as: owner ?? node.host)
            return TrustReport(vault, round, node)
        } catch let error as HandoverError {
            let names = Dictionary(zip(nodes, trustees), uniquingKeysWith: { $1 })
            throw error.failure(for: vault) { names[$0] ?? $0.short }
        }
    }

    private func resolve(_ node: NodeServices, _ service: OwnerService) async throws -> [NodeID] {
        // Nodes give themselves labels: where friends have names, only these count.
        let known = node.friends.roster == nil ? try await service.context.catalog.nodes() : []
        return try trustees.map { name in
            let labelled = known.filter { $0.label == name.asLabel }
            guard
                let one = node.friends.node(called: name) ?? NodeID(hex: name)
                    ?? (labelled.count == 1 ? labelled[0].id : nil)
            else {
                throw Failure(
                    .notFound,
                    labelled.isEmpty ? "there is no member named \(name)" : "several members are named \(name)",
                    hint: "use a name from `quloud friends`, or a full node id")
            }
            guard one != node.node else {
                throw Failure(
                    .usage, "this node cannot be its own trustee",
                    hint: "choose other members, which stay available when this machine is gone")
            }
            return one
        }
    }
}

extension DeedHeld.Outcome {
    var refusal: String? {
        switch self {
        case .held: nil
        case .older: "it has a newer key-release policy, or has seen a longer custody log from this owner"
        case .wrongPart: "its part of the key arrived damaged"
        case .full: "it has reached its limit of vaults for this member"
        case .unwilling: "it does not act as a trustee (`[holder] trustee` is false there)"
        }
    }
}
