import QuloudCore

/// Frees the space of dead blobs. A pack without holdings is deleted, and any other gets holes. Only where holes
/// free nothing are the live blobs copied to a new pack.
///
/// The index counts the dead bytes until this is done, so a crash at any point only makes it happen again.
package struct FreeSpace: Sendable {
    /// With less free space than this, no dead blob is left for later.
    static let scarce: Int64 = 64 << 20

    private let context: HolderContext

    package init(_ context: HolderContext) { self.context = context }

    /// No holding's lock may be held.
    /// - Parameter isUrgent: also copies packs that are mostly alive.
    package func run(isUrgent: Bool) async throws {
        // A copy needs space, so it may have to wait for the packs that can simply be deleted.
        if try await !tidyAll(isUrgent: isUrgent) { _ = try await tidyAll(isUrgent: isUrgent) }
    }

    /// Returns false if some pack stays as it is for lack of space.
    private func tidyAll(isUrgent: Bool) async throws -> Bool {
        var hasSpace = true
        var position: PackID?
        var unreadable: BlobStoreError?
        // Nothing is deleted on the word of an index that may be damaged.
        while !context.mayLackRows, !Task.isCancelled {
            let records = try await context.index.packs(.untidy(after: position), limit: 64)
            guard let last = records.last else { break }
            position = last.pack
            for record in records {
                do {
                    try await context.openPacks.exclusively(record.pack) {
                        try await tidy(record.pack, isUrgent: isUrgent, mayCopy: hasSpace)
                    }
                } catch let error as BlobStoreError where error.kind == .full {
                    hasSpace = false
                } catch let error as BlobStoreError where error.isArchived && error.kind != .absent {
                    // It cannot be copied, which does not keep the others from being deleted.
                    context.watch.isArchived(record.pack, error.description, at: context.time.now)
                } catch let error as BlobStoreError where error.kind == .failed && error.cause == .unreadable {
                    // Nor does a bad sector, but it is reported in the end.
                    unreadable = unreadable ?? error
                }
            }
        }
        if let unreadable { throw unreadable }
        return hasSpace
    }

    private func tidy(_ pack: PackID, isUrgent: Bool, mayCopy: Bool) async throws {
        guard let known = try await context.index.record(of: pack) else { return }
        if context.blobs.appends, let size = try await context.blobs.size(of: pack), size > known.length {
            // What the index does not know of must not be taken for dead.
            guard try await AdoptBlobs(context).adopt(claimed: pack).unreadable == 0 else { return }
        }
        // The record first: what dies after it was read stays on it.
        guard let record = try await context.index.record(of: pack) else { return }
        let live = try await context.index.holdings(in: [pack])
        guard !live.isEmpty else { return try await remove(pack) }
        if context.blobs.appends, try await punch(record, around: live) { return }
        if mayCopy, isUrgent || isWorthCopying(record, live) { try await copy(live, from: pack) }
    }

    /// A member's disk takes at most a quarter more than its live blobs. A bucket bills each copy, and an own disk may
    /// be slow, so these wait until half is dead.
    private func isWorthCopying(_ record: PackRecord, _ live: [Holding]) -> Bool {
        guard context.blobs.appends else { return record.deadBytes >= live.storedBytes }
        let needed = live.reduce(0) { $0 + Int64($1.extent.count) }
        // By its length, which includes holes that were punched in vain.
        return (record.length - needed) * 4 >= needed
    }

    private func remove(_ pack: PackID) async throws {
        try await context.blobs.remove([pack])
        context.watch.advanced(at: context.time.uptime)
        try await context.index.commit([], [.removed(pack)])
    }

    /// The holes come before the new table, which needs their space on a full disk. False if there can be none.
    private func punch(_ record: PackRecord, around live: [Holding]) async throws -> Bool {
        let pack = record.pack
        let freed = PackChange.dead(pack, blobs: -record.deadBlobs, bytes: -record.deadBytes)
        guard let size = try await context.blobs.size(of: pack), size >= record.length else {
            // It is gone or cut short, and a table would hide that.
            try await context.index.commit([], [freed])
            return true
        }
        let end = max(BlobPlace.aligned(size), live.map(\.extent.upperBound).max() ?? 0)
        guard try await context.blobs.punch(Self.gaps(between: live, upTo: end), in: pack) else { return false }
        let table = try PackTable(live).sealed(for: pack, by: context.keys)
        let batch = context.blobs.batch(into: pack, isNew: false)
        try await batch.write(table[...], at: end)
        try await batch.commit()
        try await context.index.commit([], [freed, .length(pack, end + Int64(table.count))])
        return true
    }

    /// - Parameter live: in order of offset.
    static func gaps(between live: [Holding], upTo end: Int64) -> [Range<Int64>] {
        var gaps: [Range<Int64>] = []
        var position: Int64 = 0
        for extent in live.map(\.extent) + [end..<end] {
            if position < extent.lowerBound { gaps.append(position..<extent.lowerBound) }
            position = max(position, extent.upperBound)
        }
        return gaps
    }

    /// Copies the blobs as they are, damaged or not. The old pack goes only after the index names the new one.
    private func copy(_ live: [Holding], from pack: PackID) async throws {
        try await context.changes.changing(Set(live.map(\.key))) {
            try await PackWriter.using(context) { writer in
                var moved: [Holding] = []
                for var holding in try await context.index.holdings(in: [pack]) {
                    let size = StoredBlob.size(forSealed: holding.size)
                    // A missing blob may turn up again, in this pack.
                    guard let blob = try await context.blobs.read(size, at: holding.place), blob.count == size else {
                        return
                    }
                    holding.place = try await writer.add(blob[...], for: nil)
                    moved.append(holding)
                }
                try await writer.commit(moved)
                try await remove(pack)
            }
        }
    }
}
