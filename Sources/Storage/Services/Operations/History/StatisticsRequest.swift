import QuloudCore
import QuloudMembership
import QuloudOwner

/// `quloud stats`: what snapshots take, and what they share.
package struct StatisticsRequest: Operation {
    package static let name = "statistics"
    package static let fabricNeed = FabricNeed.ifIncomplete

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> StatisticsReport {
        let owner = try node.owner()
        let snapshots = try await owner.context.catalog.allSnapshots()
        let shares = try await SnapshotShares(owner.context).run(snapshots)
        let rows = zip(snapshots, shares).map { snapshot, share in
            StatisticsReport.Row(
                snapshot: SnapshotReport(snapshot), newChunks: share.chunks, newBytes: share.plainBytes,
                newSealedBytes: share.sealedBytes)
        }
        let summary = try await owner.context.catalog.summary()
        let holders = summary.byNode.map {
            StatisticsReport.Holder(
                node: $0.node.id.description, label: $0.node.label, sealedBytes: $0.sealedBytes,
                name: node.friends.name(of: $0.node.id))
        }
        return StatisticsReport(snapshots: rows, holders: holders)
    }
}

package struct StatisticsReport: Codable, Sendable, Equatable {
    package struct Row: Codable, Sendable, Equatable {
        package var snapshot: SnapshotReport
        /// Chunks that no earlier snapshot has.
        package var newChunks: Int
        /// Their size before compression and encryption.
        package var newBytes: Int64
        /// Their size after compression and encryption, for one copy.
        package var newSealedBytes: Int64
    }
    package struct Holder: Codable, Sendable, Equatable {
        package var node: String
        package var label: String
        package var sealedBytes: Int64
        package var name: String?
    }
    /// The snapshots, oldest first.
    package var snapshots: [Row]
    package var holders: [Holder]
}
