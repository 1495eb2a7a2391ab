import QuloudCore
import QuloudOwner

/// A restore, and the patterns that narrow it.
package struct RestoreSelection: Codable, Sendable, Equatable {
    package var restore: RestoreRequest
    package var includes: [RawText]
    package var excludes: [RawText]

    private static let pageSize = 2000

    package init(_ restore: RestoreRequest, includes: [RawText], excludes: [RawText]) {
        (self.restore, self.includes, self.excludes) = (restore, includes, excludes)
    }

    func filter() throws(Failure) -> RestoreFilter { try RestoreFilter(includes: includes, excludes: excludes) }

    func run(in node: NodeServices, emit: @escaping Emit) async throws -> RestoreReport {
        if includes.isEmpty, excludes.isEmpty { return try await restore.run(in: node, emit: emit) }
        return try await FilteredRestoreRequest(self).run(in: node, emit: emit)
    }

    /// Hands over each entry that is selected.
    /// - Throws: `Failure` if the patterns leave none.
    func walk(
        _ choice: SnapshotChoice, in browser: SnapshotBrowser, _ take: (SnapshotEntry) async throws -> Void
    ) async throws {
        let (filter, snapshot) = (try filter(), choice.snapshot)
        let named = Set(choice.paths.isEmpty ? snapshot.roots : choice.paths)
        var count = 0
        // A folder sorts right before its contents.
        var walked: TreePath?
        for top in named.sorted() where walked?.contains(top) != true {
            walked = top
            var page = top == .base ? [] : [try await browser.entry(at: top, in: snapshot)].compactMap(\.self)
            var last: TreePath?
            repeat {
                for entry in page where filter.matches(entry.path, isFolder: entry.kind == .directory) {
                    count += 1
                    try await take(entry)
                }
                page = try await browser.entries(of: top, in: snapshot, isDeep: true, after: last, limit: Self.pageSize)
                last = page.last?.path
            } while !page.isEmpty
        }
        guard count > 0 || (includes.isEmpty && excludes.isEmpty) else {
            throw Failure(
                .notFound, "nothing in snapshot \(snapshot.id.short) matches the patterns",
                hint: "run `quloud find -i PATTERN` to search all snapshots")
        }
    }
}
