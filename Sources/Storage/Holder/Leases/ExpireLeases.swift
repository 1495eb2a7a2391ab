import QuloudCore

/// Deletes chunks that no owner has a claim on. Released chunks go when their time in the trash ends. A chunk whose
/// lease has expired may be the last copy of a dead owner, so it stays, and is served and renewed, until its space is
/// needed.
///
/// A chunk leaves the index before `FreeSpace` frees its blob: after a crash nothing is acknowledged but missing.
package struct ExpireLeases: Sendable {
    private let context: HolderContext

    /// How long an expired lease can be renewed at least, whatever `[holder] trash` says: a clock may be wrong.
    static let trashMin: Duration = .seconds(7 * 86_400)
    private static let batch = 256

    package init(_ context: HolderContext) { self.context = context }

    private var grace: Duration { max(context.settings.trash, Self.trashMin) }

    /// Empties the trash, and moves expired chunks there if the operator needs their space. Returns how many chunks
    /// were deleted.
    package func sweep() async throws -> Int {
        guard !context.mayLackRows else { return 0 }
        let removed = try await emptyTrash()
        let now = context.time.now
        let usage = try await context.index.usageByMember()
        if let end = context.departure.end {
            if end < now { try await trashExpired(.max, of: nil) }
        } else if let balance = try await context.balance(), balance < 0 {
            let leaving = usage.values.reduce(0) { $0 + $1.storedBytes - $1.neededBytes }
            try await trashExpired(-balance - leaving, of: nil)
        }
        for member in context.grants.all.keys.sorted() where context.departure.end == nil {
            guard let notice = context.notice(to: member, usage), notice.by < now else { continue }
            try await trashExpired(notice.bytes, of: context.keys.memberTag(member))
        }
        return removed
    }

    /// Whether a sweep cannot wait for the daily hour: somebody needs the space, or the hour was missed.
    package func isUrgent() async throws -> Bool {
        let longAgo = context.time.now.advanced(by: .zero - DailyHour.overdue)
        if try await !context.index.discarded(before: longAgo, limit: 1).isEmpty { return true }
        let balance = try await context.balance() ?? .max
        if context.departure.end != nil || balance < FreeSpace.scarce { return true }
        let usage = try await context.index.usageByMember()
        let usual = context.settings.grantBytes ?? .max
        return usage.values.contains { usual - $0.storedBytes < FreeSpace.scarce }
            || context.grants.all.keys.contains { context.grantLeft(to: $0, usage) < FreeSpace.scarce }
    }

    /// Deletes released and damaged chunks whose time is over. Returns how many.
    /// - Parameter early: by how much that time is cut short.
    package func emptyTrash(early: Duration = .zero) async throws -> Int {
        if context.settings.isOwnStore { try await correctTrashEnds() }
        var removed = 0
        // Nothing is deleted on the word of an index that may be damaged.
        while !Task.isCancelled, !context.mayLackRows {
            let over = try await context.index.discarded(
                before: context.time.now.advanced(by: early), limit: Self.batch)
            guard !over.isEmpty else { break }
            removed += try await changingIfUnchanged(over) { try await context.index.remove($0) }.count
        }
        let isScarce = (try await context.balance() ?? .max) < FreeSpace.scarce
        // Packs that were not worth copying last time are no reason to wake the disk.
        if removed > 0 || isScarce || !context.isQuietTime { try await FreeSpace(context).run(isUrgent: isScarce) }
        return removed
    }

    /// Starts the time in the trash anew for chunks that were released while the clock was ahead. Never for members:
    /// it may be this clock that is behind now, and their trash protects them against an intruder. A member's release
    /// is accepted only while both clocks agree.
    private func correctTrashEnds() async throws {
        let end = context.time.now.advanced(by: context.settings.trash)
        while !Task.isCancelled, !context.mayLackRows {
            let late = try await context.index.trashed(beyond: end.advanced(by: Limits.clockSkew), limit: Self.batch)
            guard !late.isEmpty else { return }
            _ = try await changingIfUnchanged(late) { try await trash($0, until: end) }
        }
    }

    /// For a full own store. A bucket does not know how little space it has left, so nothing is left for later.
    /// Returns the bytes of the chunks that were deleted.
    package func emptyTrashNow() async throws -> Int64 {
        let before = try await context.index.usage().storedBytes
        _ = try await emptyTrash(early: context.settings.trash + .seconds(1))
        try await FreeSpace(context).run(isUrgent: true)
        return before - (try await context.index.usage().storedBytes)
    }

    /// The bytes that `reclaim` could free, counted until there are `enough`.
    /// - Parameter member: the tag of the only member whose chunks count.
    func reclaimable(upTo enough: Int64, of member: [UInt8]?) async throws -> Int64 {
        try await oldest(enough, of: member).storedBytes
    }

    /// Makes room for a new chunk by deleting the chunks that expired first. Deletes nothing unless that frees `bytes`.
    /// Returns the bytes freed.
    func reclaim(_ bytes: Int64, of member: [UInt8]?) async throws -> Int64 {
        guard bytes > 0, !context.mayLackRows else { return 0 }
        var expired = try await oldest(bytes, of: member)
        guard expired.storedBytes >= bytes, let first = expired.first else { return 0 }
        if context.blobs.appends, (try? await context.blobs.punch([], in: first.place.pack)) == false {
            // Without holes, each new chunk would otherwise have a whole pack copied.
            expired = try await oldest(max(bytes, context.settings.packBytes / 2), of: member)
        }
        let deleted = try await changingIfUnchanged(expired) { try await context.index.remove($0) }
        try await FreeSpace(context).run(isUrgent: true)
        context.counters.update { $0.reclaimed += deleted.count }
        return deleted.storedBytes
    }

    /// Through the trash, because no owner's request confirms this machine's clock here.
    private func trashExpired(_ bytes: Int64, of member: [UInt8]?) async throws {
        var left = bytes
        while left > 0, !Task.isCancelled {
            let now = context.time.now
            let expired = try await context.index.expired(of: member, before: now, limit: Self.batch).first(bytes: left)
            guard !expired.isEmpty else { return }
            left -= try await changingIfUnchanged(expired) { try await trash($0, until: now.advanced(by: grace)) }
                .storedBytes
        }
    }

    private func oldest(_ bytes: Int64, of member: [UInt8]?) async throws -> [Holding] {
        let moment = context.time.now.advanced(by: .zero - grace)
        var found: [Holding] = []
        for limit in [Self.batch, 16 * Self.batch, 256 * Self.batch] {
            found = try await context.index.expired(of: member, before: moment, limit: limit)
            if found.count < limit || found.storedBytes >= bytes { break }
        }
        return found.first(bytes: bytes)
    }

    /// Applies `change` to the holdings that were not renewed or stored again while their locks were awaited, and
    /// returns those.
    private func changingIfUnchanged(
        _ holdings: [Holding], _ change: ([Holding]) async throws -> Void
    ) async throws -> [Holding] {
        try await context.changes.changing(Set(holdings.map(\.key))) {
            let current = try await context.current(holdings)
            let unchanged = holdings.filter { current[$0.key] == $0 }
            if !unchanged.isEmpty { try await change(unchanged) }
            return unchanged
        }
    }

    /// The locks of the holdings must be held.
    private func trash(_ holdings: [Holding], until end: Timestamp) async throws {
        try await context.index.commit(
            holdings.map { holding in
                var trashed = holding
                (trashed.state, trashed.trashedUntil) = (.trashed, end)
                return trashed
            })
    }

}

extension [Holding] {
    var storedBytes: Int64 { reduce(0) { $0 + Int64($1.storedSize) } }

    /// The shortest prefix that takes up `bytes`, or all of them.
    fileprivate func first(bytes: Int64) -> [Holding] {
        var sum: Int64 = 0
        let taken: ArraySlice<Holding> = self.prefix { holding in
            defer { sum += Int64(holding.storedSize) }
            return sum < bytes
        }
        return Array(taken)
    }
}
