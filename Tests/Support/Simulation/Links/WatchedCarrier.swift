import QuloudCore
import QuloudTestKit

/// One process's carrier, whose links the oracle watches. It stays the same when the machine changes its address.
final class WatchedCarrier: LinkCarrier {
    private let inner: Latest<SimulatedCarrier>
    private let oracle: LinkOracle
    private let stopped = Done()

    init(_ inner: SimulatedCarrier, oracle: LinkOracle) {
        self.inner = Latest(inner)
        self.oracle = oracle
    }

    var current: SimulatedCarrier { inner.value }

    func replace(with carrier: SimulatedCarrier) { inner.set(carrier) }

    func stop() {
        stopped.set()
        current.close()
    }

    func watching(_ link: any Link) -> any Link {
        WatchedLink(link, of: current.node, oracle: oracle, processEnd: stopped)
    }

    func resolve(_ name: String) async -> [IPAddress] { await current.resolve(name) }

    func dial(_ endpoint: Endpoint, expecting node: NodeID?) async throws(LinkError) -> any Link {
        watching(try await current.dial(endpoint, expecting: node))
    }
}
