import QuloudCore

/// Stands in for a role's connection while the node works over links, because its broker was away when it started.
final class LateConnection<Side: Sendable>: Sendable {
    private let connected = Promise<ConnectedFabric<Side>>()
    private let failure: Latest<FabricError>
    private let connecting = Latest<Task<Void, Never>?>(nil)

    private static var pauseMax: Duration { .seconds(15) }

    /// - Parameter connect: is repeated until it works; nil where the broker stays away.
    init(after failure: FabricError, connect: (@Sendable () async throws(FabricError) -> ConnectedFabric<Side>)?) {
        self.failure = Latest(failure)
        guard let connect else { return }
        connecting.set(Task { [self] in await keepTrying(connect) })
    }

    private func keepTrying(_ connect: @Sendable () async throws(FabricError) -> ConnectedFabric<Side>) async {
        var pause: Duration = .seconds(1)
        while (try? await Task.sleep(for: pause)) != nil {
            do throws(FabricError) {
                let fabric = try await connect()
                connected.fulfil(.success(fabric))
                // `close` may have come too early to see it.
                if Task.isCancelled { await fabric.close() }
                return
            } catch { failure.set(error) }
            pause = min(pause * 2, Self.pauseMax)
        }
    }

    private func fabric() throws(FabricError) -> ConnectedFabric<Side> {
        guard let fabric = connected.current else { throw failure.value }
        return fabric
    }

    /// Throws why there is no connection yet.
    func side() throws(FabricError) -> Side { try fabric().side }

    /// nil when cancelled.
    func sideOnceConnected() async -> Side? { try? await connected.value().side }

    /// - Parameter side: forwards to this connection.
    func standingIn(with side: Side) -> ConnectedFabric<Side> {
        ConnectedFabric(
            side: side, linkChanges: { [self] in stream(beginning: .back) { $0.linkChanges() } },
            broker: { [self] in
                connected.current?.broker()
                    ?? BrokerFacts(isAway: true, isRefusing: failure.value.kind == .denied, holes: nil)
            },
            askHost: { [self] (message) async throws(FabricError) in try await fabric().askHost(message) },
            hostNews: { [self] in stream(beginning: nil) { $0.hostNews() } },
            exchangeAddresses: { [self] (node, patience, request, accept) async throws(FabricError) in
                try await fabric().exchangeAddresses(node, patience, request, accept)
            }, clientIP: { [self] in connected.current?.clientIP() },
            close: { [self] in
                connecting.value?.cancel()
                await connected.current?.close()
            })
    }

    /// Nothing until there is a connection, then `first` and the connection's own.
    private func stream<Item: Sendable>(
        beginning first: Item?, _ open: @escaping @Sendable (ConnectedFabric<Side>) -> AsyncStream<Item>
    ) -> AsyncStream<Item> {
        AsyncStream { items in
            let listening = Task { [connected] in
                defer { items.finish() }
                guard let fabric = try? await connected.value() else { return }
                let own = open(fabric)
                if let first { items.yield(first) }
                for await item in own { items.yield(item) }
            }
            items.onTermination = { _ in listening.cancel() }
        }
    }
}
