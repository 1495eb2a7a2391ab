import QuloudArchive
import QuloudCore
import QuloudRuntime
import QuloudServices

extension PageService {
    /// What is wrong with the snapshot. Throws if the download could not begin, which a browser would not explain.
    func warnings(about download: Download) async throws -> [String] {
        let bundle = try await SnapshotBundle(download.entries, of: limited)
        try await bundle.requireContent(through: limited)
        return bundle.caveats.lines
    }

    private var limited: OutageLimit { OutageLimit(node: node, time: time) }

    /// A failure can only cut a response short, so the web UI's list of activities gets the reason.
    private func body(
        size: Int64?, _ write: @escaping @Sendable (SnapshotDump.Take) async throws -> Void
    ) -> HTTPResponse.Body {
        .stream(size: size) { [jobs = overlook.jobs] stream in
            do {
                try await write { try await stream.write($0) }
            } catch {
                // A client that hangs up has cancelled, or already has the last byte.
                if Failure(explaining: error).kind != .interrupted {
                    _ = try? jobs.begin("Download") { _ in throw error }
                }
                throw error
            }
        }
    }

    /// A file as it was, or anything else as an archive, always to be saved and never to be shown: it may be a web page.
    func download(_ ticket: String, _ request: HTTPRequest) async throws -> HTTPResponse {
        guard let wanted = access.download(for: ticket), let first = wanted.entries.first else {
            throw Failure(.notFound, "this download link has expired", hint: "click Download again in the web UI")
        }
        let (format, kind) = (wanted.format, try await node.perform(first) { _ in }.entry.kind)
        let type = format == .zip ? "application/zip" : "application/x-tar"
        guard wanted.entries.count == 1, [.file, .directory].contains(kind) else {
            let bundle = try await SnapshotBundle(wanted.entries, of: node)
            try await bundle.requireContent(through: limited)
            return HTTPResponse(
                type,
                body(size: nil) { try await bundle.write(as: format, $0) },
                headers: ["Content-Disposition": "attachment; filename=restored.\(format)"]
            ).warning(of: bundle.caveats)
        }
        let dump = try await SnapshotDump(first, of: node)
        if dump.isArchive { try await dump.requireContent(through: limited) }
        var response =
            dump.isArchive
            ? HTTPResponse(
                type, body(size: nil) { try await dump.write(as: format, $0) })
            : try await file(dump, for: request)
        let last = dump.top.path.bytes.split(separator: UInt8(ascii: "/")).last ?? Array("snapshot".utf8)[...]
        // Browsers ignore a name that is not UTF-8.
        let name = String(decoding: last, as: UTF8.self) + (dump.isArchive ? ".\(format)" : "")
        response.headers["Content-Disposition"] = "attachment; filename*=UTF-8''\(PercentText.text(name.utf8))"
        return response.warning(of: [dump.caveats])
    }

    private func file(_ dump: SnapshotDump, for request: HTTPRequest) async throws -> HTTPResponse {
        // A link to "latest" may lead to another snapshot by now.
        let (size, tag) = (dump.top.size, "\"\(dump.snapshot)\"")
        let isSame = request.headers["if-range"].map { $0 == tag } ?? true
        var response = HTTPResponse(
            "application/octet-stream",
            body(size: size) { try await dump.write($0) },
            headers: ["Accept-Ranges": "bytes", "ETag": tag])
        switch ByteRange(isSame ? request.headers["range"] : nil, size: size) {
        case .whole: try await dump.requireContent(through: limited)
        case .unsatisfiable:
            (response.status, response.body) = (416, .bytes([]))
            response.headers["Content-Range"] = "bytes */\(size)"
        case .part(let range):
            try await dump.requireContent(range, through: limited)
            response.status = 206
            response.headers["Content-Range"] = "bytes \(range.lowerBound)-\(range.upperBound - 1)/\(size)"
            response.body = body(size: Int64(range.count)) { try await dump.write(range, of: dump.top.path, $0) }
        }
        return response
    }
}
