import QuloudCore

/// Finds the routes that a co-host's server lacks.
///
/// A message crosses only one route. Streams keep working in such a cluster, but the clients of the two servers cannot
/// hear each other. Each co-host therefore answers on its own server, and asks the others there.
package actor RouteProbe {
    private let node: NodeID
    private let own: StandingConnection
    private let host: StandingConnection
    private var isClosed = false
    private var answering: (connection: NATSConnection, task: Task<Void, Never>)?

    /// Its login needs the role of a holder, which may write to other members' inboxes.
    package init(as node: NodeID, own: NATSSettings, host: NATSSettings) {
        self.node = node
        self.own = StandingConnection(to: own)
        self.host = StandingConnection(to: host)
    }

    /// The co-hosts to whose servers this one's has no route, although the broker host's has.
    package func unrouted(among others: [NodeID]) async -> [NodeID] {
        guard let near = try? await own.connection(), !isClosed else { return [] }
        if answering?.connection !== near {
            answering?.task.cancel()
            answering = (near, Task { [node] in try? await Self.answer(as: node, on: near) })
        }
        var found: [NodeID] = []
        for other in others where await !Self.answers(other, over: near) {
            if let far = try? await host.connection(), await Self.answers(other, over: far) { found.append(other) }
        }
        return found
    }

    /// Whether the broker host's server is in this one's cluster and responds, but cannot reach this node.
    package func lacksRouteFromHost() async -> Bool {
        guard let near = answering?.connection, await Self.answers(node, over: near) else { return false }
        guard let far = try? await host.connection(), !isClosed else { return false }
        guard far.state.server?.cluster == near.state.server?.cluster else { return false }
        // The longer wait keeps a slow line from passing for a missing route.
        guard await !Self.answers(node, over: far, within: .seconds(5)) else { return false }
        return (try? await far.flush(timeout: .seconds(2))) != nil
    }

    package func close() async {
        isClosed = true
        answering.take()?.task.cancel()
        await own.close()
        await host.close()
    }

    private static func subject(of node: NodeID) -> String { "_INBOX.\(FabricPermissions.inbox(of: node)).route" }

    private static func answers(
        _ node: NodeID, over connection: NATSConnection, within timeout: Duration = .seconds(2)
    ) async -> Bool {
        (try? await connection.request(subject(of: node), payload: [1], timeout: timeout)) != nil
    }

    private static func answer(as node: NodeID, on connection: NATSConnection) async throws(NATSError) {
        let requests = try await connection.subscribe(subject(of: node), pendingCountMax: 16, pendingBytesMax: 1 << 20)
        while true {
            do throws(NATSError) {
                guard let request = try await requests.next(until: nil) else { return }
                // The asker chooses the subject, and must not borrow this login's other rights.
                guard let reply = request.reply, reply.hasPrefix("_INBOX.quloud.") else { continue }
                try await connection.publish(reply, payload: [1])
            } catch {
                // The next probe makes a new connection.
                return await connection.close()
            }
        }
    }
}
