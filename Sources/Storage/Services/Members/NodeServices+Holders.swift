import QuloudCore
import QuloudMembership
import QuloudOwner

extension NodeServices {
    /// What people call holders: the member's name, else its label, else the beginning of its id.
    func names(of nodes: [NodeID]) async throws -> [String] {
        let known = nodes.isEmpty ? [] : try await owner().context.catalog.nodes()
        let context = try? owner().context
        return nodes.map { node in
            if let store = context?.stores[node] { return store.store.name }
            if context?.isStranger(node) == true { return StrangerStatus.name(of: node) }
            let label = known.first { $0.id == node }?.label ?? ""
            return friends.name(of: node) ?? (label.isEmpty ? "node \(node.short)" : label)
        }
    }

    /// The names of the holders that answer, but whose stores do not work; nil if there are none.
    func unusableHolders() async throws -> [String]? {
        let unusable = try owner().context.destinations.nodes(where: \.isStoreUnusable).sorted()
        return unusable.isEmpty ? nil : try await names(of: unusable)
    }

    /// Reports count a peer that refuses this node as offline, since it does not answer. This adds the reason.
    func tellOfRefusals(_ emit: Emit) {
        for text in (try? owner())?.context.refusalsByPeers ?? [] {
            emit(.note(NoteReport(isWarning: true, text: text)))
        }
    }

    func member(called name: String) throws(Failure) -> NodeID {
        if let member = friends.node(called: name) { return member }
        throw Failure(.notFound, "there is no member named \(name)", hint: "run `quloud friends` to list the members")
    }

    /// The holders that a member's name, a label or the beginning of a node id stands for.
    package func holders(called name: String) async throws -> Set<NodeID> {
        if let store = try? owner().store(named: name) { return [store.id] }
        if let member = friends.node(called: name) { return [member] }
        if name == StrangerStatus.all, try owner().context.settings.strangers != nil {
            return try await owner().holdingStrangers()
        }
        let prefix = name.trimmingPrefix(Strangers.namePrefix)
        let known = try await owner().context.catalog.nodes()
        let labelled = known.filter { !name.isEmpty && $0.label == name.asLabel }
        let found =
            labelled.isEmpty ? known.filter { prefix.count >= 4 && $0.id.description.hasPrefix(prefix) } : labelled
        guard !found.isEmpty else {
            throw Failure(
                .notFound, "there is no holder named \(name)",
                hint: "run `quloud status` to list the holders with their names and labels")
        }
        return Set(found.map(\.id))
    }
}
