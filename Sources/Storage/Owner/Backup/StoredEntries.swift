import QuloudCore

/// The entries of an interrupted walk whose content has reached holders or stores.
struct StoredEntries {
    private(set) var items: [ManifestWriter.Item] = []
    private(set) var counts = BackupProgress()
    /// The first entry that is left out, or else the last one that was walked.
    private(set) var edge: TreePath?

    /// - Parameter isStored: whether this content can be restored.
    init(among walked: [ManifestWriter.Item], isStored: ([Segment]) async throws -> Bool) async throws {
        var missing: Set<TreePath> = []
        var last: TreePath?
        for item in walked {
            var size: Int64?
            var isWhole = true
            switch item.content {
            case .file(let path, _, let length, let pending, _):
                (last, size) = (path, length)
                // A run that was cancelled never seals the rest.
                var segments: [Segment] = []
                for run in pending where run.slot.current != nil { segments.append(try await run.settled()) }
                isWhole = try await isStored(segments) && segments.count == pending.count
            case .spooled(let path, _, let length, let spooled, let pending, _):
                (last, size) = (path, length)
                isWhole = try await Self.areStored(spooled, pending, isStored)
            case .cached(let path, _, let length, let segments):
                (last, size) = (path, length)
                isWhole = try await isStored(segments)
            case .record(let record):
                last = record.path
                if case .hardLink(_, let original) = record { isWhole = !missing.contains(original) }
                if case .directory = record { counts.directories += 1 }
            case .more: throw ManifestError.damaged
            }
            guard isWhole else {
                if let last { missing.insert(last) }
                edge = edge ?? last
                continue
            }
            items.append(item)
            if let size {
                counts.files += 1
                counts.bytes += size
            }
        }
        edge = edge ?? last
    }

    private static func areStored(
        _ spooled: SpooledSegments, _ pending: [PendingSegment], _ isStored: ([Segment]) async throws -> Bool
    ) async throws -> Bool {
        for number in 0..<spooled.pageCount {
            // The end of a slice drops the pages of the files before it.
            guard let page = try? await spooled.page(number), try await isStored(page) else { return false }
        }
        var rest: [Segment] = []
        for run in pending where run.slot.current != nil { rest.append(try await run.settled()) }
        return try await isStored(rest) && rest.count == pending.count
    }
}
