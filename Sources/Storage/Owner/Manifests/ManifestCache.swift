import QuloudCore
import Synchronization

/// A size-limited cache of manifests. Snapshots that have a part in common share its copy.
final class ManifestCache: Sendable {
    private let reader: @Sendable () -> ManifestReader
    private let roots = Shelf<ChunkID, ManifestRoot>(capacity: 8)
    private let parts = Shelf<ChunkID, ManifestPart>(capacity: 20 << 20)
    /// Outlives the parts themselves, so that a lookup loads only the part that it ends in.
    private let firstPaths = Mutex<[ChunkID: TreePath?]>([:])

    private static let firstPathsMax = 20_000

    /// For one operation, which remembers the holders that did not answer it.
    init(_ context: OwnerContext) {
        let one = ManifestReader(context)
        reader = { one }
    }

    /// For the life of a node: each load gives every holder a new chance.
    init(lasting context: OwnerContext) { reader = { ManifestReader(context) } }

    func root(of snapshot: Snapshot) async throws -> ManifestRoot {
        try await roots.value(snapshot.manifest.id, size: 1) { [reader] in
            try await reader().root(of: snapshot)
        }
    }

    func index(of snapshot: Snapshot) async throws -> ManifestIndex {
        let all = try await root(of: snapshot).parts
        return ManifestIndex(
            parts: all.count, part: { try await self.part(all[$0]) },
            firstPath: { try await self.firstPath(in: all[$0]) })
    }

    func part(_ chunks: [ChunkRef]) async throws -> ManifestPart {
        guard let first = chunks.first else { throw ManifestError.damaged }
        return try await parts.value(first.id, size: chunks.reduce(0) { $0 + $1.plainSize }) { [reader] in
            try await reader().part(chunks)
        }
    }

    func clear() async {
        firstPaths.withLock { $0 = [:] }
        await roots.clear()
        await parts.clear()
    }

    private func firstPath(in chunks: [ChunkRef]) async throws -> TreePath? {
        guard let id = chunks.first?.id else { throw ManifestError.damaged }
        if let known = firstPaths.withLock({ $0[id] }) { return known }
        let path = try await part(chunks).firstPath()
        firstPaths.withLock { paths in
            if paths.count >= Self.firstPathsMax { paths = [:] }
            paths[id] = .some(path)
        }
        return path
    }
}
