import QuloudCore
import QuloudOwner

/// `quloud ls`: a folder of a snapshot. The entries come as events, in the order of the snapshot.
package struct ListRequest: Operation {
    package static let name = "list"
    /// Manifests may lie with holders only.
    package static let fabricNeed = FabricNeed.ifIncomplete

    /// An id, the beginning of one, or "latest".
    package var snapshot: String
    /// A folder or file of the snapshot, as it was typed; nil: its roots.
    package var path: RawText?
    /// Where a relative path starts. Absolute.
    package var directory: RawText
    /// With all that is in the folders.
    package var isDeep: Bool

    package init(snapshot: String, path: RawText? = nil, directory: RawText = "/", isDeep: Bool = false) {
        self.isDeep = isDeep
        self.snapshot = snapshot
        self.path = path
        self.directory = directory
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> ListReport {
        let owner = try node.owner()
        let chosen = try await SnapshotChoice.making(
            snapshot, having: path.map { [$0] } ?? [], from: directory, of: owner)
        try await chosen.warn(owner, emit: emit)
        // Of one folder that was backed up, its content is worth more than its name.
        let only = chosen.snapshot.roots.count == 1 ? chosen.snapshot.roots.first : nil
        let (snapshot, selected) = (chosen.snapshot, chosen.paths.first ?? only ?? .base)
        var listing = EntryListing(emit)
        try await list(selected, of: snapshot, in: owner.browser) {
            try await listing.add(EntryReport($0, base: snapshot.base))
        }
        try await listing.flush()
        return ListReport(entries: listing.count)
    }

    private func list(
        _ selected: TreePath, of snapshot: Snapshot, in browser: SnapshotBrowser,
        _ take: (SnapshotEntry) async throws -> Void
    ) async throws {
        if !isDeep, selected == .base {
            for root in snapshot.roots {
                if let entry = try await browser.entry(at: root, in: snapshot) { try await take(entry) }
            }
            return
        }
        // A file shows itself.
        if selected != .base, let entry = try await browser.entry(at: selected, in: snapshot), entry.kind != .directory
        {
            return try await take(entry)
        }
        var last: TreePath?
        repeat {
            let page = try await browser.entries(
                of: selected, in: snapshot, isDeep: isDeep, after: last, limit: Self.pageSize)
            for entry in page { try await take(entry) }
            last = page.count == Self.pageSize ? page.last?.path : nil
        } while last != nil
    }
    private static let pageSize = 1000
}

package struct ListReport: Codable, Sendable, Equatable {
    package var entries: Int
}
