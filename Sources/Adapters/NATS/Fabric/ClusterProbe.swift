import QuloudCore

/// Looks at a cluster with no more than a member's permissions.
package enum ClusterProbe {
    private static let timeout: Duration = .seconds(3)

    /// Streams of a cluster with another name do not count.
    package static func health(of name: String, over connection: NATSConnection) async -> ClusterHealth {
        let jetStream = JetStream(connection, timeout: timeout)
        let streams = await withTaskGroup(of: [ClusterHealth.Replica].self) { group in
            for stream in [FabricSubjects.dataStream, FabricSubjects.ticketStream, FabricSubjects.receiptStream] {
                group.addTask {
                    guard let cluster = try? await jetStream.streamInfo(stream).cluster, cluster.name == name,
                        let leader = cluster.leader, !leader.isEmpty
                    else { return [] }
                    return [.init(server: leader, silence: .zero)] + (cluster.replicas ?? []).map(replica)
                }
            }
            return await group.reduce(into: []) { $0.append($1) }
        }
        return ClusterHealth(streams: streams)
    }

    private static func replica(_ peer: StreamInfo.Peer) -> ClusterHealth.Replica {
        let isHeard = peer.offline != true && (peer.current || peer.active > 0)
        return .init(server: peer.name, silence: isHeard ? .nanoseconds(peer.active) : nil, lag: peer.lag ?? 0)
    }

    /// nil if no server answers there.
    package static func greeting(at url: String) async -> NATSServerInfo? {
        try? await InfoProbe.greeting(at: url, timeout: .seconds(2))
    }
}
