import QuloudCore
import QuloudCrypto
import QuloudDiscovery
import QuloudServices
import Synchronization

extension Reachability {
    /// Runs until cancelled.
    func discover(
        members: @escaping @Sendable () -> Set<NodeID>, found: @escaping @Sendable (NodeID, Endpoint) -> Void
    ) async {
        let neighbours = LANNeighbours()
        let look: @Sendable () -> Void = {
            let others = members().subtracting([self.node])
            for member in neighbours.news(of: others, on: self.own) { found(member.node, member.endpoint) }
        }
        await withTaskGroup(of: Void.self) { group in
            // An announcement may be older than the roster that names its node.
            group.addTask { while (try? await Task.sleep(for: Reachability.tick)) != nil { look() } }
            let record = LANNeighbours.record(of: node)
            for await state in LinkDiscovery.states(announcing: record, port: facts.announcedPort) {
                switch state {
                case .success(let sightings):
                    neighbours.take(sightings)
                    noteDiscovery(problem: nil)
                case .failure(let error):
                    neighbours.take([])
                    noteDiscovery(problem: error.reason)
                }
                look()
            }
            if !Task.isCancelled { noteDiscovery(problem: "Avahi's event loop failed; restart the node") }
            group.cancelAll()
        }
    }

    private func noteDiscovery(problem: String?) {
        update { facts in
            facts.discovery = problem == nil ? .working : .unavailable
            facts.discoveryProblem = problem
        }
    }
}

/// Matches the announcements on the LAN with members.
final class LANNeighbours: Sendable {
    struct Neighbour: Hashable, Sendable {
        let node: NodeID
        let endpoint: Endpoint
    }

    private struct State {
        var sightings: Set<LinkSighting> = []
        var reported: Set<Neighbour> = []
    }

    private let state = Mutex(State())

    /// Only a machine that knows the node's id can recognize it.
    static func record(of node: NodeID) -> LinkRecord {
        let text: [UInt8] = Array("quloud/v1/lan-tag".utf8) + node.value.bytes
        return LinkRecord(tag: Hex.encode(BLAKE2b.hash(text).prefix(8)))
    }

    func take(_ sightings: Set<LinkSighting>) { state.withLock { $0.sightings = sightings } }

    /// The members' announcements that have appeared since the last call. One that points out of the LAN is ignored, so
    /// that a stranger on it cannot have this node dial elsewhere.
    func news(of members: Set<NodeID>, on own: OwnNetwork) -> [Neighbour] {
        let sightings = state.withLock { $0.sightings }
        let byRecord = Dictionary(grouping: sightings, by: \.record)
        var current: [Neighbour] = []
        for member in sightings.isEmpty ? [] : members.sorted() {
            var endpoints: [Endpoint] = []
            for sighting in byRecord[Self.record(of: member)] ?? [] {
                guard let ip = IPAddress(bytes: sighting.address), own.subnets.contains(where: { $0.contains(ip) })
                else { continue }
                endpoints.append(Endpoint(ip, port: sighting.port))
            }
            endpoints.sort { $0.description < $1.description }
            current += endpoints.prefix(LinkAddress.countMax).map { Neighbour(node: member, endpoint: $0) }
        }
        let all = Set(current)
        let before: Set<Neighbour> = state.withLock { state in
            defer { state.reported = all }
            return state.reported
        }
        return current.filter { !before.contains($0) }
    }
}
