import QuloudCore
import QuloudHolder
import QuloudOwner

/// How full the disk of an own store is, and when it will be full.
package struct StoreGauge: Codable, Sendable, Equatable {
    /// When the disk was last looked at. A disk that sleeps or is away is not.
    package var seenAt: Int64
    package var totalBytes: Int64
    /// Used by this store, with its trash.
    package var ownBytes: Int64
    /// Used by other files, and by the file system itself.
    package var otherBytes: Int64
    package var freeBytes: Int64
    /// What backups can still use: the free space and the trash, without the reserve.
    package var roomBytes: Int64
    /// The net growth in a day, over the last five weeks; nil until it has been observed for a week.
    package var growthBytes: Int64?
    /// When it will be full at that rate; nil if that is not known, or more than ten years away.
    package var fullAt: Int64?

    package init(_ space: DiskSpace, reserve: Int64) {
        (seenAt, totalBytes, freeBytes) = (space.seenAt.milliseconds, space.totalBytes, space.freeBytes)
        // A file system that compresses or shares blocks may count less than the store does.
        ownBytes = max(0, min(space.ownBytes, totalBytes - freeBytes))
        otherBytes = max(0, totalBytes - freeBytes - ownBytes)
        roomBytes = max(0, freeBytes + space.trashBytes - reserve)
        growthBytes = SpaceRule.growth(of: space.samples)
        fullAt = SpaceRule.end(of: roomBytes, growing: growthBytes ?? 0, from: space.seenAt)?.milliseconds
    }
}

extension StoreHolder {
    /// By its index, so the disk may sleep.
    func usedBytes() async throws -> (own: Int64, trash: Int64) {
        let own = try await context.index.usage().storedBytes
        let needed = try await context.index.usageByMember().values.reduce(0) { $0 + $1.neededBytes }
        return (own, max(0, own - needed))
    }

    /// Notes what a look at its disk has found. That is saved with the next change of the store's record.
    func note(_ room: DiskRoom, in owner: OwnerContext) async {
        guard let used = try? await usedBytes() else { return }
        owner.stores.change(node.id) { known in
            var space = DiskSpace(
                seenAt: owner.time.now, totalBytes: room.totalBytes, freeBytes: room.freeBytes, ownBytes: used.own,
                trashBytes: used.trash)
            space.samples = known.record.space?.samples ?? []
            known.record.space = space
        }
    }
}
