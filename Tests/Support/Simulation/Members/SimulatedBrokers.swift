import QuloudCore
import QuloudMembership
import Synchronization

/// The brokers of a world, by address: who may log in, who answers there, and a network that loses messages.
final class SimulatedBrokers: Sendable {
    typealias Handler = @Sendable (HostMessage, NodeID?) async -> HostMessage?

    struct Server: Sendable {
        let node: NodeID
        let authority: [UInt8]
        var cluster: String?
        var members: Set<NodeID> = []
        var isDoorOpen = false
        var handler: Handler?
    }

    let servers = Latest<[String: Server]>([:])
    /// The chance that a request or its response is lost.
    let loss = Latest(0.0)
    private let inboxes = Mutex<[NodeID: AsyncStream<HostNews>.Continuation]>([:])
    private let stage: GreenStage

    init(on stage: GreenStage) { self.stage = stage }

    func server(at address: String) throws(FabricError) -> Server {
        guard let server = servers.value[address] else {
            throw FabricError(.unreachable, "nothing listens at \(address)")
        }
        return server
    }

    /// - Parameter member: nil for a guest.
    func ask(_ message: HostMessage, at address: String, trusting authority: [UInt8], as member: NodeID?)
        async throws(FabricError) -> HostMessage
    {
        try await travel()
        let server = try server(at: address)
        guard server.authority == authority else { throw FabricError(.unreachable, "another certificate") }
        guard member.map(server.members.contains) ?? server.isDoorOpen else { throw FabricError(.denied, "not let in") }
        let routed = servers.value.values.filter { $0.cluster != nil && $0.cluster == server.cluster }
        guard let handler = server.handler ?? routed.compactMap(\.handler).first else {
            throw FabricError(.nobody, "nobody listens")
        }
        // The host does not notice a caller that gives up.
        let response = await Task { await handler(message, member) }.value
        try await travel()
        guard let response else { throw FabricError(.timeout, "no response") }
        return response
    }

    func push(_ roster: [UInt8], to members: [NodeID]) {
        for member in members { inboxes.withLock { $0[member] }?.yield(.pushed(roster)) }
    }

    /// - Parameter isConnected: asked whenever a server changes.
    func news(for node: NodeID, isConnected: @escaping @Sendable () -> Bool) -> AsyncStream<HostNews> {
        AsyncStream { items in
            inboxes.withLock { $0[node] = items }
            let changes = servers.changes()
            let watching = Task {
                var was = isConnected()
                if was { items.yield(.connected) }
                for await _ in changes where isConnected() != was {
                    was.toggle()
                    items.yield(was ? .connected : .lost)
                }
            }
            items.onTermination = { _ in watching.cancel() }
        }
    }

    private func travel() async throws(FabricError) {
        let isLost = stage.draw { $0.chance(loss.value) }
        let delay = isLost ? .seconds(3) : stage.draw { $0.milliseconds(1...80) }
        let hasArrived = (try? await stage.clock.sleep(for: delay)) != nil
        guard hasArrived, !isLost else { throw FabricError(.timeout, "lost on the way") }
    }
}
