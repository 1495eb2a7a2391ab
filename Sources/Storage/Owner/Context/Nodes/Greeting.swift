import QuloudCore
import QuloudRuntime
import Synchronization

/// Exchanges versions with holders, and records theirs in the catalog.
struct Greeting: Sendable {
    private let context: OwnerContext
    private static let patience: Duration = .seconds(3)

    init(_ context: OwnerContext) { self.context = context }

    /// Greets those of the holders that have started since they were greeted last. They have forgotten this owner's
    /// features, and may have been upgraded.
    func greet(_ holders: [Announcement]) async throws(CatalogError) {
        let (now, log) = (context.time.uptime, context.attendance.greetings)
        let due = holders.filter { log.isDue($0, at: now) }
        guard !due.isEmpty else { return }
        context.attendance.note(restarted: due.map(\.node))
        let answers = await ask(due.filter { $0.version != ProgramVersion.unnumbered }.map(\.node))
        let known = try await context.profiles()
        var profiles: [NodeID: NodeProfile] = [:]
        for holder in due {
            log.note(holder, isAnswered: answers[holder.node] != nil, at: now)
            // A late answer takes nothing back that the same version has said.
            if answers[holder.node] == nil, known[holder.node]?.version == holder.version { continue }
            let profile = answers[holder.node] ?? .base(announcing: holder.version)
            // It has just announced itself in a protocol that this version speaks, whatever it claims.
            profiles[holder.node] = profile.worksWith(.own) ? profile : .base(announcing: holder.version)
        }
        try await StoreCheck(context).record(profiles)
    }

    /// A holder answers this without touching its disks.
    func isConnected(_ node: NodeID) async -> Bool { (try? await ask(node)) != nil }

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
        context.attendance.greetings.forget(incompatible)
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

/// When this process greeted each holder, by its own uptime.
final class GreetingLog: Sendable {
    private struct Entry {
        let version: String
        let at: Duration
        /// Greetings in a row that got no answer.
        let misses: Int
    }
    private let entries = Mutex<[NodeID: Entry]>([:])
    /// A holder that missed the greeting does not say when it is full, so it is repeated soon. The pause doubles, or a
    /// slow line would hold up every backup.
    private static let backoff = Backoff(.seconds(10), upTo: .seconds(3600))
    /// An announcement spends some time on the way, and counts whole seconds.
    private static let slack: Duration = .seconds(5)

    func isDue(_ holder: Announcement, at now: Duration) -> Bool {
        guard let last = entries.withLock({ $0[holder.node] }), last.version == holder.version else { return true }
        // In doubt it has: a second greeting costs one request.
        let hasRestarted = holder.uptime < now - last.at + Self.slack
        guard last.misses > 0, !hasRestarted else { return hasRestarted }
        return now - last.at > Self.backoff.pause(after: last.misses)
    }

    func note(_ holder: Announcement, isAnswered: Bool, at now: Duration) {
        entries.withLock { entries in
            let misses = isAnswered ? 0 : (entries[holder.node]?.misses ?? 0) + 1
            entries[holder.node] = Entry(version: holder.version, at: now, misses: misses)
        }
    }

    func forget(_ nodes: Set<NodeID>) { entries.withLock { $0 = $0.filter { !nodes.contains($0.key) } } }
}
