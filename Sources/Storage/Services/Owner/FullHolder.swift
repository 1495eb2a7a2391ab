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
}

extension OwnerService {
    /// From the holders' last answers to this process. Uses no network.
    package func fullHolders() async throws -> [FullHolder] {
        let holders = context.attendance.space.holders
        let stored = try await context.catalog.summary().byNode
        let pruned = try await context.catalog.pendingReleases()
        return holders.sorted { $0.key < $1.key }.compactMap { node, holder in
            let used = stored.first { $0.node.id == node }?.sealedBytes ?? 0
            guard stored.first(where: { $0.node.id == node })?.profile?.store.condition ?? .working == .working else {
                return nil
            }
            guard holder.isFull || holder.freeBytes < used / 9 else { return nil }
            let others = holders.count { $0.key != node && !$0.value.isFull }
            return FullHolder(
                node: node.description, label: holder.label, freeBytes: holder.freeBytes, isFull: holder.isFull,
                isNeeded: others < context.settings.places, prunedBytes: pruned[node]?.bytes)
        }
    }
}
