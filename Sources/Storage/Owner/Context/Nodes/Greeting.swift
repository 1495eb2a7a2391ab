import QuloudCore
import QuloudRuntime

/// Exchanges versions with holders, and records theirs in the catalog.
struct Greeting: Sendable {
    private let context: OwnerContext
    private static let patience: Duration = .seconds(3)

    init(_ context: OwnerContext) { self.context = context }

    /// Greets those of the holders that have started since they were greeted last. They have forgotten this owner's
    /// features, and may have been upgraded.
    func greet(_ holders: [Announcement]) async throws(CatalogError) {
        let now = context.time.uptime
        let due = holders.filter { context.destinations[$0.node].needsGreeting(after: $0, at: now) }
        guard !due.isEmpty else { return }
        let answers = await ask(due.filter { $0.version != ProgramVersion.unnumbered }.map(\.node))
        let known = try await context.profiles()
        var profiles: [NodeID: NodeProfile] = [:]
        for holder in due {
            let isAnswered = answers[holder.node] != nil
            context.destinations.apply(
                .greeted(version: holder.version, isAnswered: isAnswered, askedAt: now), to: holder.node)
            // A late answer takes nothing back that the same version has said.
            if !isAnswered, known[holder.node]?.version == holder.version { continue }
            let profile = answers[holder.node] ?? .base(announcing: holder.version)
            // It has just announced itself in a protocol that this version speaks, whatever it claims.
            profiles[holder.node] = profile.worksWith(.own) ? profile : .base(announcing: holder.version)
        }
        try await StoreCheck(context).record(profiles)
    }

    /// A holder answers this without touching its disks.
    func isConnected(_ node: NodeID) async -> Bool {
        guard let hello = try? await ask(node) else { return false }
        if !hello.profile.worksWith(.own) { context.destinations.apply(.incompatible, to: node) }
        return true
    }

    /// Whether the broker has a node's connection, and the node does not answer.
    func isUnresponsive(_ node: NodeID) async -> Bool {
        do throws(FabricError) { _ = try await ask(node) } catch { return error.kind == .timeout }
        return false
    }

    /// Those of the nodes that did not answer only because their protocol is another one. A node that was incompatible
    /// and now says nothing at all is silent like any other.
    func incompatible(among unheard: Set<NodeID>) async throws(CatalogError) -> Set<NodeID> {
        guard !unheard.isEmpty else { return [] }
        let answers = await ask(unheard.sorted())
        try await StoreCheck(context).record(answers)
        let incompatible = Set(answers.filter { !$0.value.worksWith(.own) }.keys)
        context.destinations.apply(.incompatible, to: incompatible)
        return incompatible
    }

    func ask(_ nodes: [NodeID]) async -> [NodeID: NodeProfile] {
        await withTaskGroup(of: Hello?.self) { group in
            for node in nodes { group.addTask { try? await ask(node) } }
            var profiles: [NodeID: NodeProfile] = [:]
            for await case let hello? in group { profiles[hello.node] = hello.profile }
            return profiles
        }
    }

    private func ask(_ node: NodeID) async throws(FabricError) -> Hello {
        try await context.peers.ask(node, .hello, timeout: Self.patience) {
            HelloRequest(context: $0, profile: .own).encoded
        } accept: {
            try? Hello.verified(Array($0), from: node, request: $1)
        }
    }
}
