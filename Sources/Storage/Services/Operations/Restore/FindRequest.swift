import QuloudCore
import QuloudOwner

/// `quloud find`: in which snapshots something is. What is found comes as events, path by path.
package struct FindRequest: Operation {
    package static let name = "find"
    package static let fabricNeed = FabricNeed.ifIncomplete

    /// Of names, or with a slash in them of whole paths.
    package var patterns: [RawText]
    /// Of this backup set only; empty for all snapshots.
    package var set: String
    /// Only files of so many bytes at least.
    package var sizeMin: Int64?
    /// Only what was modified since: milliseconds since 1970-01-01 UTC.
    package var newerThan: Int64?
    package var ignoresCase: Bool?

    package init(patterns: [RawText], set: String = "", sizeMin: Int64? = nil, newerThan: Int64? = nil) {
        self.patterns = patterns
        self.set = set
        self.sizeMin = sizeMin
        self.newerThan = newerThan
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> FindReport {
        let owner = try node.owner()
        let wanted = try patterns.map { text in
            guard let pattern = SearchPattern(text.bytes, ignoresCase: ignoresCase == true) else {
                throw Failure(
                    .usage, "\(text) is not a valid pattern",
                    hint: "give a file name pattern in quotes, such as 'IMG_*.jpg'")
            }
            return pattern
        }
        try await owner.warnIfOutdated(emit: emit)
        let snapshots = try await owner.context.catalog.allSnapshots().filter {
            set.isEmpty || $0.notes.set == set || $0.notes.storedSet == set
        }
        guard set.isEmpty || !snapshots.isEmpty else { throw DatedSelector.noSnapshots(of: set) }
        var listing = EntryListing(emit)
        try await ManifestSearch(owner.context).run(
            snapshots, where: { path in wanted.contains { $0.matches(path) } }, isWanted: isWanted
        ) { found in
            var entry = EntryReport(found.entry, base: snapshots[found.last].base)
            entry.firstSnapshot = snapshots[found.first].id.description
            entry.lastSnapshot = snapshots[found.last].id.description
            entry.snapshots = found.count
            try await listing.add(entry)
        }
        try await listing.flush()
        return FindReport(entries: listing.count, snapshots: snapshots.count)
    }

    private func isWanted(_ entry: SnapshotEntry) -> Bool {
        if let sizeMin, entry.kind != .file || entry.size < sizeMin { return false }
        return newerThan.map { entry.attributes.modifiedMilliseconds >= $0 } ?? true
    }
}

package struct FindReport: Codable, Sendable, Equatable {
    package var entries: Int
    /// The number of snapshots searched.
    package var snapshots: Int
}
