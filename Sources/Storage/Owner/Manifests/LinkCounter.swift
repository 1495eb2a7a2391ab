import QuloudCore
import Synchronization

/// Counts the names of files. A manifest records only that a later name links to an earlier one, so counting takes a pass
/// over all of it, once per snapshot.
final class LinkCounter: Sendable {
    private let context: OwnerContext
    private let counts = Shelf<ChunkID, [PathMark: Int32]?>(capacity: 8)
    /// Parts known to have no hard links. Most parts have none, and most are shared with other snapshots.
    private let linkless = Mutex<Set<ChunkID>>([])

    private static let linklessMax = 100_000

    init(_ context: OwnerContext) { self.context = context }

    /// The number of further names, by a file's first name. Nil when a part of the manifest cannot be read, which must
    /// not keep the files in other parts from being shown.
    func furtherNames(in snapshot: Snapshot) async throws -> [PathMark: Int32]? {
        try await counts.value(snapshot.manifest.id, size: 1) { try? await self.count(in: snapshot) }
    }

    func clear() async { await counts.clear() }

    private func count(in snapshot: Snapshot) async throws -> [PathMark: Int32] {
        let reader = ManifestReader(context)
        var names: [PathMark: Int32] = [:]
        for chunks in try await reader.root(of: snapshot).parts {
            guard let id = chunks.first?.id, !linkless.withLock({ $0.contains(id) }) else { continue }
            let part = try await reader.part(chunks)
            for number in part.links {
                if case .hardLink(_, let original) = try part.record(number) {
                    names[PathMark(original), default: 0] &+= 1
                }
            }
            guard part.links.isEmpty else { continue }
            linkless.withLock { known in
                if known.count >= Self.linklessMax { known = [] }
                known.insert(id)
            }
        }
        return names
    }
}
