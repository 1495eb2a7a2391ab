import QuloudArchive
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

    /// What somebody typed may be anywhere in a name.
    func find(_ text: String, atMost limit: Int) async throws -> ([EntryReport], FindReport) {
        let literal = "*\(text.replacing("\\", with: "\\\\").replacing("[", with: "\\["))*"
        // Brackets are as often part of a name as of a pattern.
        let patterns = text.contains { "*?".contains($0) } ? [text] : text.contains("[") ? [text, literal] : [literal]
        let found = Mutex<[EntryReport]>([])
        var request = FindRequest(patterns: patterns.map { RawText($0) })
        request.ignoresCase = true
        let report = try await node.perform(request) { event in
            guard case .entries(let more) = event else { return }
            found.withLock { $0 += more.prefix(limit - $0.count) }
        }
        return (found.withLock { $0 }, report)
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

    /// A file as it was, or anything else as a tar archive, always to be saved and never to be shown: it may be a web page.
    func download(_ ticket: String) async throws -> HTTPResponse {
        guard let requests = access.download(for: ticket), let request = requests.first else {
            throw Failure(
                .notFound, "this download link has expired or was already used",
                hint: "click Download again in the web UI")
        }
        let kind = try await node.perform(request) { _ in }.entry.kind
        guard requests.count == 1, [.file, .directory].contains(kind) else {
            let bundle = try await SnapshotBundle(requests, of: node)
            return HTTPResponse(
                "application/x-tar",
                .stream(size: nil) { stream in try await bundle.write { try await stream.write($0) } },
                headers: ["Content-Disposition": "attachment; filename=restored.tar"])
        }
        let dump = try await SnapshotDump(request, of: node)
        let last = Array(dump.top.path.bytes.split(separator: UInt8(ascii: "/")).last ?? Array("snapshot".utf8)[...])
        // Browsers ignore a name that is not UTF-8.
        let name = (String(decoding: last, as: UTF8.self) + (dump.isArchive ? ".tar" : "")).utf8
        return HTTPResponse(
            dump.isArchive ? "application/x-tar" : "application/octet-stream",
            .stream(size: dump.isArchive ? nil : dump.top.size) { stream in
                try await dump.write { try await stream.write($0) }
            }, headers: ["Content-Disposition": "attachment; filename*=UTF-8''\(PercentText.text(name))"])
    }
}
