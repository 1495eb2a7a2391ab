import QuloudCore
import QuloudOwner

extension OwnerService {
    /// Adds today's sample for each open disk that is up to date: filling a disk is no growth. It asks no disk.
    func noteGrowth(of stores: [KnownStore]) async throws {
        let disks = stores.filter { $0.record.space != nil }
        guard !disks.isEmpty, try await context.catalog.head() != nil else { return }
        let (current, now) = (try await filledStores(), context.time.now)
        for disk in disks where current.contains(disk.id) {
            guard let used = try? await disk.holder?.usedBytes() else { continue }
            try await context.note(about: disk.id) { record in
                guard var space = record.space else { return }
                space.freeBytes = max(0, space.freeBytes + space.ownBytes - used.own)
                (space.ownBytes, space.trashBytes) = used
                space.samples = SpaceRule.adding(.init(at: now, bytes: space.takenBytes), to: space.samples)
                record.space = space
            }
        }
    }
}
