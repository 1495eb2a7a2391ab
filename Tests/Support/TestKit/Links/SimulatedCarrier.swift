import Glibc
package import QuloudCore

/// One process's use of `SimulatedLinks`. Reachability, rates and counters belong to its machine.
package final class SimulatedCarrier: LinkCarrier {
    private let network: SimulatedLinks
    private let host: SimulatedNetwork.Host

    init(_ network: SimulatedLinks, host: SimulatedNetwork.Host) {
        self.network = network
        self.host = host
    }

    package var node: NodeID { host.node }
    package var address: IPAddress { host.address }

    // MARK: The machine

    /// False puts it behind NAT: it can dial, but dials to it are silent. Its links stay.
    package var isReachable: Bool {
        get { network.change { $0.machines[host.address]?.isReachable ?? false } }
        set { network.change { network -> Void in network.machines[host.address]?.isReachable = newValue } }
    }

    /// In bytes per second, shared evenly by the links that have something to carry; nil takes no time.
    package func setRates(upload: Double?, download: Double?) {
        precondition((upload ?? 1) > 0 && (download ?? 1) > 0, "a line that carries nothing is a stall")
        network.change { network -> Void in
            network.machines[host.address]?.upload.rate = upload
            network.machines[host.address]?.download.rate = download
        }
    }

    /// Of frames, with their headers.
    package var bytesSent: Int { network.change { $0.machines[host.address]?.upload.carried ?? 0 } }
    package var bytesReceived: Int { network.change { $0.machines[host.address]?.download.carried ?? 0 } }

    /// Everything on the machine goes silent for good, even if it is closed afterwards. Once a new carrier has switched
    /// the machine on again, a peer that sends on an old link has it reset.
    package func powerOff() {
        let listeners = network.change { $0.powerOff(host) }
        withExtendedLifetime(listeners) {}
    }

    // MARK: The process

    /// Takes the port over if another listener has it. As with `TLSListener`, `accepted` has to keep the link.
    package func listen(
        port: UInt16, admits: @escaping @Sendable (NodeID) -> Bool, accepted: @escaping @Sendable (any Link) -> Void
    ) {
        let listener = SimulatedNetwork.Listener(host: host, admits: admits, accepted: accepted)
        let replaced = network.change { $0.listen(listener, port: port) }
        withExtendedLifetime(replaced) {}
    }

    /// On all its ports. Its links stay.
    package func stopListening() {
        let listeners = network.change { $0.stopListening(host) }
        withExtendedLifetime(listeners) {}
    }

    /// The process ends: its links close, and it neither listens nor dials any more.
    package func close() {
        stopListening()
        network.change { $0.close(host) }
    }

    package func resolve(_ name: String) async -> [IPAddress] {
        var bytes = [UInt8](repeating: 0, count: 16)
        if inet_pton(AF_INET, name, &bytes) == 1, let ip = IPAddress(bytes: Array(bytes.prefix(4))) { return [ip] }
        if inet_pton(AF_INET6, name, &bytes) == 1, let ip = IPAddress(bytes: bytes) { return [ip] }
        return network.change { $0.names[name] ?? [] }
    }

    package func dial(_ endpoint: Endpoint, expecting node: NodeID?) async throws(LinkError) -> any Link {
        let cancelled = LinkError(.closed, "dialling \(endpoint) was cancelled")
        let record = SimulatedDial(from: host.node, endpoint: endpoint, expecting: node, at: network.time.uptime)
        network.change { $0.dials.append(record) }
        // Lets two dials cross. `Task.yield` does not ask the simulator's scheduler.
        await Task {}.value
        guard !Task.isCancelled else { throw cancelled }
        switch network.change({ $0.answer(host, dialling: endpoint, expecting: node) }) {
        case .silence:
            do { try await network.time.sleep(for: SimulatedLinks.dialTimeout) } catch { throw cancelled }
            throw LinkError(.silent, "\(endpoint) did not respond")
        case .failure(let error): throw error
        case .connected(let end, let listener):
            let source = Endpoint(host.address, port: UInt16(32768 + end / 2 % 28000))
            let far = SimulatedLink(network, end: end ^ 1, peer: host.node, remote: source)
            // As in TLS 1.3, the dialler is done before the listener has judged it.
            Task { if listener.admits(far.peer) { listener.accepted(far) } else { far.close() } }
            return SimulatedLink(network, end: end, peer: listener.host.node, remote: endpoint)
        }
    }
}
