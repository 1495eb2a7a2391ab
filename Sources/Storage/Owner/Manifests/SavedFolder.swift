import QuloudCore

/// Answers what a snapshot has in one folder, without holding all its entries. Quickest for names in ascending order.
struct SavedFolder: Sendable {
    /// The first two entries.
    private(set) var first: [SnapshotEntry] = []
    private let folder: TreePath
    private let snapshot: Snapshot
    private let browser: SnapshotBrowser
    private let pageSize: Int
    private var page: [TreePath: SnapshotEntry.Kind] = [:]
    /// The last path of the page; nil if no more follow.
    private var last: TreePath?
    /// The page is all there is.
    private var isWhole = true
    /// Hashes of the caseless names, once they were needed.
    private var caseless: Set<Int>?

    /// - Parameter isSaved: false if the snapshot has no such folder.
    init(
        _ folder: TreePath, isSaved: Bool, in snapshot: Snapshot, of browser: SnapshotBrowser, pageSize: Int = 2000
    ) async throws {
        (self.folder, self.snapshot, self.browser, self.pageSize) = (folder, snapshot, browser, pageSize)
        guard isSaved else { return }
        first = Array(try await turn(after: nil).prefix(2))
        isWhole = last == nil
    }

    /// Nil if the snapshot has no such entry.
    mutating func kind(of name: [UInt8]) async throws -> SnapshotEntry.Kind? {
        guard let path = folder.appending(name) else { return nil }
        while let last, path > last { try await turn(after: last) }
        if let kind = page[path] { return kind }
        return isWhole ? nil : try await browser.entry(at: path, in: snapshot)?.kind
    }

    /// The saved names that a file system may take for this one.
    mutating func names(like name: [UInt8]) async throws -> [[UInt8]] {
        let folded = NameFolding.caseless(name[...])
        if caseless == nil {
            var hashes: Set<Int> = []
            try await forEachName { hashes.insert(NameFolding.caseless($0).hashValue) }
            caseless = hashes
        }
        guard caseless?.contains(folded.hashValue) == true else { return [] }
        var names: [[UInt8]] = []
        try await forEachName { if NameFolding.caseless($0) == folded { names.append(Array($0)) } }
        return names
    }

    private func forEachName(_ take: (ArraySlice<UInt8>) -> Void) async throws {
        guard !isWhole else { return page.keys.map(\.name).forEach(take) }
        var previous: TreePath?
        repeat {
            let entries = try await browser.entries(of: folder, in: snapshot, after: previous, limit: pageSize)
            for entry in entries { take(entry.path.name) }
            previous = entries.last?.path
        } while previous != nil
    }

    @discardableResult
    private mutating func turn(after previous: TreePath?) async throws -> [SnapshotEntry] {
        let entries = try await browser.entries(of: folder, in: snapshot, after: previous, limit: pageSize)
        page = Dictionary(entries.map { ($0.path, $0.kind) }, uniquingKeysWith: { $1 })
        last = entries.count < pageSize ? nil : entries.last?.path
        return entries
    }
}
