import QuloudCore
import QuloudCrypto

/// Reads every blob back within a period, a few packs at a time, so that damage is known before anybody needs the chunk.
/// It skips packs that an audit has read in that period. What is damaged or gone is marked, and what was marked and is
/// right is taken back. On the way it adopts blobs that the index does not know.
package actor Scrub {
    private let context: HolderContext
    /// How far the store has been compared with the index.
    private var position: PackID?
    /// Blobs that are due but not read yet, in fractions. Negative after a pack with more than were due.
    private var due = 0.0
    /// Why the last call left blobs of a bucket unchecked.
    package private(set) var gap: String?

    /// Ten times a tenth is a little less than one.
    private static let rounding = 1e-9

    package init(_ context: HolderContext) { self.context = context }

    /// Does a day's work in the daily hour. At other times it leaves the disk alone, unless a pack is overdue.
    package func step(after elapsed: Duration, within period: Duration) async throws -> Int {
        let now = context.time.now
        guard let hour = context.settings.dailyHour, period >= DailyHour.day * 4 else {
            return try await advance(by: elapsed, within: period)
        }
        if hour.contains(now) { return try await advance(by: elapsed * 24, within: period, next: DailyHour.overdue) }
        let overdue = try await context.index.packs(.unread(since: now.advanced(by: .zero - period)), limit: 1)
        return overdue.isEmpty ? 0 : try await advance(by: elapsed, within: period)
    }

    /// Reads as many as are due after `elapsed` more time; returns how many were found damaged or gone that were not known to be.
    /// - Parameter next: the time until its next chance, if that is not `elapsed`.
    package func advance(by elapsed: Duration, within period: Duration, next: Duration? = nil) async throws -> Int {
        let usage = try await context.index.usage()
        let count = Double(max(1, usage.chunks))
        gap = nil
        due = min(count, due + count * elapsed.inSeconds / max(period.inSeconds, 1))
        guard due + Self.rounding >= 1, mayRead(usage) else { return 0 }
        // A full index must not stop the scrub, which then merely reads more.
        try? await context.proofReads.record(in: context.index)
        // A pack has dozens of blobs, and listing more of them than are due does no harm.
        var damaged = try await adoptOrphans(among: Int(due + Self.rounding) / 16 + 1)
        // In time for the next call to be within the period, too.
        let since = context.time.now.advanced(by: min(next ?? elapsed, period) - period + .milliseconds(1))
        var seen: Set<PackID> = []
        while due + Self.rounding >= 1, gap == nil, !Task.isCancelled {
            let unread = try await context.index.packs(.unread(since: since), limit: 1)
            guard let pack = unread.first?.pack, seen.insert(pack).inserted else { break }
            let read = try await scrub(pack, usage)
            damaged += read.damaged
            due -= Double(read.blobs)
        }
        // What audits have saved is not made up for later.
        if due >= 1 { due = 0 }
        return damaged
    }

    /// Reads everything now, whenever it was read last. Returns the same.
    package func readAll() async throws -> Int {
        let usage = try await context.index.usage()
        (gap, position) = (nil, nil)
        var damaged = 0
        repeat {
            damaged += mayRead(usage) ? try await adoptOrphans(among: 1024) : 0
        } while position != nil && gap == nil
        for try await records in context.packPages(of: 1) {
            guard gap == nil else { break }
            try Task.checkCancellation()
            damaged += try await scrub(records[0].pack, usage).damaged
        }
        return damaged
    }

    private func scrub(_ pack: PackID, _ usage: HolderUsage) async throws -> (blobs: Int, damaged: Int) {
        let holdings = try await context.index.holdings(in: [pack])
        var damaged = 0
        for holding in holdings {
            guard mayRead(usage), !Task.isCancelled else { return (0, damaged) }
            if try await isNewlyLost(holding) { damaged += 1 }
        }
        if gap == nil { try await context.index.commit([], [.read(pack, at: context.time.now)]) }
        return (holdings.count, damaged)
    }

    private func mayRead(_ usage: HolderUsage) -> Bool {
        guard context.budget?.allows(.scrub, storedBytes: usage.storedBytes) == false else { return true }
        gap = "what is left of [holder] s3_read_limit is reserved for audits"
        return false
    }

    /// Returns how many are damaged. A bucket's outage is reported once, and not at every step.
    private func adoptOrphans(among count: Int) async throws -> Int {
        let stretch: StoreStretch
        do {
            stretch = try await StoreStretch(after: position, limit: count, in: context)
        } catch let error as BlobStoreError where context.budget != nil {
            // A bucket that only refuses the listing still takes and returns blobs.
            if context.metered?.isReadable != true {
                context.watch.isAbsent(error)
            }
            gap = error.description
            return 0
        }
        var damaged = 0
        for pack in stretch.orphans { damaged += try await AdoptBlobs(context).adopt(pack).quarantined }
        position = stretch.end
        return damaged
    }

    private func isNewlyLost(_ holding: Holding) async throws -> Bool {
        guard let terms = context.terms(of: holding) else { return try await !isSoundBeneath(holding) }
        let held = await context.read(holding, terms)
        if let budget = context.budget {
            budget.count(held, of: holding, for: .scrub)
            if case .unreadable = held {
                gap = context.watch.problem ?? context.watch.archival ?? "a blob could not be read"
            }
        }
        switch held {
        case .damaged, .missing: return holding.state.isWhole
        case .sealed, .unreadable: return false
        }
    }

    /// The row is damaged, its blob need not be: what the pack says takes the row's place. A row that stays without
    /// meaning is removed, since nobody can claim it.
    private func isSoundBeneath(_ holding: Holding) async throws -> Bool {
        let pack = holding.place.pack
        let found = try await context.openPacks.exclusively(pack) { @Sendable [context] in
            try await AdoptBlobs(context).adopt(claimed: pack)
        }
        guard found?.unreadable == 0, context.watch.problem == nil else { return true }
        return try await context.changes.changing([holding.key]) { [context] in
            let rows = try await context.index.holdings(in: [pack]).filter { $0.place == holding.place }
            guard rows.contains(holding) else { return rows.allSatisfy(\.state.isWhole) }
            try await context.index.remove([holding])
            return false
        }
    }
}
