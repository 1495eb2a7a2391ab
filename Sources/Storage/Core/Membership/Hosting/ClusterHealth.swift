/// What the streams of a cluster say about its servers, which are named by their nodes' tokens.
package struct ClusterHealth: Sendable, Equatable {
    /// One server's replica of a stream, as that stream's leader sees it.
    package struct Replica: Sendable, Equatable {
        package let server: String
        /// Since the leader last heard from it; nil if it never has, or knows that it is gone.
        package let silence: Duration?
        /// Operations that it lacks.
        package let lag: UInt64

        package init(server: String, silence: Duration?, lag: UInt64 = 0) {
            (self.server, self.silence, self.lag) = (server, silence, lag)
        }

        /// Leaders send a heartbeat every second, and a busy replica is always a little behind.
        var state: State { silence.map { $0 < .seconds(8) } != true ? .offline : lag > 5000 ? .behind : .online }
    }

    package enum State: String, Codable, Sendable {
        case online
        /// It runs, but is not in step with the others.
        case behind
        case offline
        case unknown
    }

    package static let replicasWanted = 3

    /// A stream without a leader, or without an answer, has no replicas.
    private let streams: [[Replica]]

    package init(streams: [[Replica]]) { self.streams = streams }

    package var isWorking: Bool {
        !streams.isEmpty && streams.allSatisfy { stream in 2 * stream.count { $0.state != .offline } > stream.count }
    }

    /// Of the stream that has the fewest in step.
    package var replicas: Int { streams.map { $0.count { $0.state == .online } }.min() ?? 0 }

    package func state(of node: NodeID) -> State {
        let states = Set(streams.joined().filter { $0.server == node.token }.map(\.state))
        return states.count > 1 ? .behind : states.first ?? .unknown
    }
}
