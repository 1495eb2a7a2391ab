import QuloudCore
import QuloudPresentation
import QuloudServices
import Synchronization

extension PageService {
    /// The part of the page with files in it.
    func files(_ request: HTTPRequest) async throws -> HTML {
        if request.place == ["search"] { return try await search(for: request.text("for") ?? "") }
        let snapshots = Array(try await node.perform(SnapshotsRequest()) { _ in }.reversed())
        let wanted = request.text("snapshot")
        guard let snapshot = wanted == nil ? snapshots.first : snapshots.first(where: { $0.id == wanted }) else {
            guard wanted == nil else { throw Failure(.notFound, "this snapshot no longer exists") }
            return "<p>No snapshots yet. Run <code>quloud backup FOLDER</code> to create one.</p>"
        }
        var folder = request.query["path"].map { RawText(bytes: $0) }
        if folder == nil, wanted == nil || snapshot.roots.count == 1 {
            folder = snapshot.roots.count == 1 ? snapshot.roots[0] : nil
        }
        let after = request.query["after"].map { RawText(bytes: $0) }
        let entries = try await entries(of: folder, in: snapshot, after: after)
        return FilesPart(
            snapshots: snapshots, snapshot: snapshot, folder: folder, entries: entries,
            hasMore: folder != nil && entries.count == FolderRequest.pageSize, time: .current
        ).html
    }

    /// - Parameter folder: nil for all that was backed up.
    func entries(of folder: RawText?, in snapshot: SnapshotReport, after: RawText?) async throws -> [EntryReport] {
        if let folder {
            let page = try await node.perform(FolderRequest(snapshot: snapshot.id, path: folder, after: after)) { _ in }
            if !page.isEmpty || after != nil { return page }
            // A file that was backed up by itself shows itself.
            let top = try await node.perform(LookRequest(snapshot: snapshot.id, path: folder)) { _ in }
            return top.entry.kind == .directory ? [] : [top.entry]
        }
        var tops: [EntryReport] = []
        for root in snapshot.roots {
            var entry = try await node.perform(LookRequest(snapshot: snapshot.id, path: root)) { _ in }.entry
            entry.path = root
            tops.append(entry)
        }
        return tops
    }

    private static let shownMax = 200

    private func search(for text: String) async throws -> HTML {
        let (found, report) = try await find(text, atMost: Self.shownMax)
        return SearchPart(
            pattern: text, entries: found, found: report.entries, searched: report.snapshots, time: .current
        )
        .html
    }

    func find(_ text: String, atMost limit: Int) async throws -> ([EntryReport], FindReport) {
        let search = TypedSearch(text)
        let found = Mutex<(first: [EntryReport], count: Int)>(([], 0))
        var request = FindRequest(patterns: search.patterns)
        request.ignoresCase = true
        var report = try await node.perform(request) { event in
            guard case .entries(let entries) = event else { return }
            let more = entries.filter { search.accepts($0.path) }
            found.withLock { $0 = ($0.first + more.prefix(limit - $0.first.count), $0.count + more.count) }
        }
        report.entries = found.withLock { $0.count }
        return (found.withLock { $0.first }, report)
    }

    /// Each version of one path, the oldest first.
    func versions(of path: RawText) async throws -> [EntryReport] {
        let name = path.bytes.split(separator: UInt8(ascii: "/")).last ?? []
        // The pattern may match more than the name; the path decides.
        let pattern = name.map { "*[]\\! ".utf8.contains($0) ? UInt8(ascii: "?") : $0 }
        let found = Mutex<[EntryReport]>([])
        _ = try await node.perform(FindRequest(patterns: [RawText(bytes: pattern)])) { event in
            guard case .entries(let more) = event else { return }
            found.withLock { $0 += more.filter { $0.path == path } }
        }
        return found.withLock { $0 }
    }

}
