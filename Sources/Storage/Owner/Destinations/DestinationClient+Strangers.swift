import QuloudCore
import QuloudRuntime

/// A node that has joined by a link is among strangers in its only account. A member reaches them under its alias in a
/// second one. Trouble there makes strangers look offline, and never holds up work with friends.
extension DestinationClient {
    /// Makes a request on the channel that leads to `node`, once the host's list of holders is known.
    func route<Answer: Sendable>(
        to node: NodeID, _ kind: QuestionKind,
        _ request: (any HolderChannel) async throws(FabricError) -> Answer
    ) async throws(FabricError) -> Answer {
        guard let strangers = settings.strangers else { return try await request(members) }
        let refusal = FabricError(.nobody, "node \(node.short) is a stranger")
        guard let account = strangers.account else {
            guard kind.isForStrangers else { throw refusal }
            try await refresh(strangers, ifOlderThan: .seconds(600), for: node)
            do { return try await request(members) } catch {
                // Only a new login tells a broker that is away from one that has locked this node out.
                if error.isOfBroker { try await refresh(strangers, ifOlderThan: .seconds(5)) }
                throw error
            }
        }
        if strangers.contains(node) {
            await strangers.attempt { () throws(FabricError) in
                try await refresh(strangers, ifOlderThan: .seconds(600), for: node)
            }
        }
        guard strangers.isListed(node) else { return try await request(members) }
        guard kind.isForStrangers else { throw refusal }
        do { return try await request(account) } catch {
            guard error.isOfBroker || error.kind == .denied else { throw error }
            // Nobody is to blame while the whole broker is away.
            _ = try await network.broker.brokerTime()
            throw FabricError(.nobody, "cannot reach strangers: \(error)")
        }
    }

    /// Asks in each account of the broker that this node uses.
    func broadcast(wantsMore: () -> Bool, _ ask: (BrokerChannel) async throws(FabricError) -> Void)
        async throws(FabricError)
    {
        guard let strangers = settings.strangers else { return try await ask(network.broker) }
        guard let account = strangers.account else {
            try await refresh(strangers, ifOlderThan: .seconds(2))
            return try await ask(network.broker)
        }
        try await ask(network.broker)
        guard wantsMore(), !Task.isCancelled else { return }
        await strangers.attempt { () throws(FabricError) in
            try await refresh(strangers, ifOlderThan: .seconds(2))
            try await ask(account)
        }
    }

    /// While the host refuses this node, that is the state of its strangers, who may well be online.
    private func refresh(_ strangers: Strangers, ifOlderThan age: Duration, for node: NodeID? = nil)
        async throws(FabricError)
    {
        let table = network.table
        do throws(FabricError) {
            guard try await strangers.refresh(ifOlderThan: age) else { return }
            table.apply(.closed, to: table.nodes { $0.kind.isPeer && $0.reachability.value == .refused })
        } catch {
            guard error.kind == .denied else { throw error }
            let cause = Failure(.fabricUnreachable, "the host of the open network refuses this node: \(error)")
            table.apply(.refused(cause), to: strangers.listed.union(node.map { [$0] } ?? []))
            throw error
        }
    }
}
