import QuloudCore
import QuloudRuntime

/// Requests by name, which take the direct links and leave the rest of a large network alone.
extension Discovery {
    /// The holders to upload to. In a large network, everybody is asked only if the `HolderGroup` needs new members.
    func candidates(
        expecting expected: Set<NodeID> = [], doubting doubted: Set<NodeID> = [],
        first: @escaping @Sendable ([Announcement]) async -> Void = { _ in }
    ) async throws -> [Announcement] {
        let (group, quorum) = (try await context.holderGroup(), context.settings.places)
        var answers: [Announcement]
        if group.isLarge, context.policy.exportDisk == nil {
            let named = try await ask(group.members, of: group, quorum: quorum, first: first).answers
            if group.suffices(named, doubting: doubted.union(context.clock.off.keys)) { return named }
            answers = try await holders(expecting: expected)
            let heard = Set(answers.map(\.node))
            answers += named.filter { !heard.contains($0.node) }
        } else {
            answers = try await holders(expecting: expected, quorum: quorum, first: first)
        }
        guard group.isLarge(with: answers), context.policy.exportDisk == nil else { return answers }
        try context.clock.check()
        try await context.catalog.saw(answers.map { $0.known(at: context.time.now) })
        return group.choose(from: answers, doubting: doubted.union(context.clock.off.keys))
    }

    /// Like `takers`, but cheap enough to poll in a large network.
    package func usualTakers() async throws -> Set<NodeID> {
        guard try await context.holderGroup().isLarge else { return try await takers() }
        return Set(try await candidates().filter(\.takesChunks).map(\.node))
    }

    /// Only nodes that hold data are asked to miss this owner, since only they are sure to hear from it again.
    /// - Returns: the answers, and the nodes that the broker reports as offline. Nothing is known of the rest.
    func ask(
        _ nodes: Set<NodeID>, of group: HolderGroup, quorum: Int = .max,
        first: @escaping @Sendable ([Announcement]) async -> Void = { _ in }
    ) async throws -> (answers: [Announcement], offline: Set<NodeID>) {
        let offline = Gathered<NodeID>()
        let (answers, leads) = try await gather(expecting: [], quorum: quorum, first: first) { heard in
            await withTaskGroup(of: Void.self) { tasks in
                for node in nodes.sorted() {
                    let span = group.holding.contains(node) ? context.settings.missedAfter : .zero
                    tasks.addTask {
                        do throws(FabricError) { heard(try await ask(node, missedAfter: span)) } catch {
                            if error.kind == .nobody { offline.add(node) }
                        }
                    }
                }
            }
        }
        if !answers.isEmpty { try await compare(leads) }
        return (answers, Set(offline.all))
    }

    /// Those that announce themselves. Throws if the broker is to blame, which says nothing about any of them.
    func online(among nodes: Set<NodeID>) async throws -> Set<NodeID> {
        let answering = try await nodes.sorted().concurrently { node -> NodeID? in
            do throws(FabricError) { return try await ask(node, missedAfter: nil).node } catch {
                try Task.checkCancellation()
                guard error.isSilence else { throw error }
                return nil
            }
        }
        return Set(answering.compactMap(\.self))
    }

    func ask(_ node: NodeID, missedAfter span: Duration?) async throws(FabricError) -> Announcement {
        // Longer than for a broadcast, because a node that is offline does not use this time up.
        try await context.peers.ask(node, .announce, timeout: patience * 4) {
            request($0, missedAfter: span)
        } accept: { bytes, request -> Announcement? in
            let answer = try? Announcement.verified(Array(bytes), request: request)
            return answer?.node == node && context.believes(node, labelled: answer?.label ?? "") ? answer : nil
        }
    }
}
