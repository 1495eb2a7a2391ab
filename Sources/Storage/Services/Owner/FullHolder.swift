import QuloudCore
import QuloudOwner

/// A holder that has little or no space left for this owner.
package struct FullHolder: Codable, Sendable, Equatable, NamedNode {
    package var node: String
    package var label: String
    package var name: String?
    package var freeBytes: Int64
    /// False if the holder still accepts backups, but has less than a tenth of this owner's space left.
    package var isFull: Bool
    /// The other holders with space are too few for the required redundancy.
    package var isNeeded: Bool
    /// Pruned data that the holder has not released yet; nil if there is none.
    package var prunedBytes: Int64?
    /// "quota", "capacity", "reserve" or "disk"; nil if the holder does not say.
    package var limit: String?

    package var shortage: SpaceShortage {
        let kind: DestinationKind = name?.hasPrefix(Strangers.namePrefix) == true ? .stranger : .member
        var shortage = SpaceShortage(kind, limit: SpaceLimit.allCases.first { "\($0)" == limit })
        shortage.prunedBytes = prunedBytes
        return shortage
    }
}

extension OwnerService {
    /// From the holders' last answers to this process. Uses no network.
    package func fullHolders() async throws -> [FullHolder] {
        let holders = context.destinations.table.records.filter { $0.value.kind.isPeer && $0.value.freeBytes != nil }
        let stored = try await context.catalog.summary().byNode
        var full: [FullHolder] = []
        for (node, record) in holders.sorted(by: { $0.key < $1.key }) {
            let saved = stored.first { $0.node.id == node }
            let (free, isFull) = (record.freeBytes ?? 0, record.writability.value == .full)
            guard saved?.profile?.store.condition ?? .working == .working else { continue }
            guard isFull || SpaceRule.isAlmostFull(free: free, stored: saved?.sealedBytes ?? 0) else { continue }
            let others = holders.count { $0.key != node && $0.value.writability.value != .full }
            let shortage = try await context.shortage(at: node, limit: saved?.profile?.store.limit)
            full.append(
                FullHolder(
                    node: node.description, label: record.label, freeBytes: free, isFull: isFull,
                    isNeeded: others < context.settings.places, prunedBytes: shortage.prunedBytes,
                    limit: shortage.limit.map { "\($0)" }))
        }
        return full
    }
}
