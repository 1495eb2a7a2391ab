import QuloudCore

/// Searches many snapshots for entries. A part that several manifests share is read once, and only if it has a matching
/// path. Parts are read in the order of their paths, so that results are handed over early instead of piling up.
package struct ManifestSearch: Sendable {
    /// One version of an entry, and the snapshots that have it, by their places among those that were searched.
    package struct Found: Sendable, Equatable {
        package let entry: SnapshotEntry
        package fileprivate(set) var first: Int
        package fileprivate(set) var last: Int
        package fileprivate(set) var count: Int
    }

    private struct Part {
        let chunks: [ChunkRef]
        let firstMatch: TreePath
        /// The snapshots that have it, in order.
        var snapshots: [Int] = []
    }

    /// Versions that parts yet to be read may add to.
    private struct Pending {
        private var versions: [TreePath: [Found]] = [:]

        mutating func add(_ entry: SnapshotEntry, in snapshots: [Int]) {
            guard let first = snapshots.first, let last = snapshots.last else { return }
            var found = Found(entry: entry, first: first, last: last, count: snapshots.count)
            var known = versions.removeValue(forKey: entry.path) ?? []
            if let place = known.lastIndex(where: { $0.entry.isSameVersion(as: entry) }) {
                let same = known.remove(at: place)
                (found.first, found.last) = (min(first, same.first), max(last, same.last))
                found.count += same.count
            }
            known.append(found)
            versions[entry.path] = known
        }

        /// Removes the versions of all paths before `limit`, or of all paths, and returns them in order.
        mutating func remove(before limit: TreePath?) -> [Found] {
            let paths = versions.keys.filter { path in limit.map { path < $0 } ?? true }.sorted()
            return paths.flatMap { versions.removeValue(forKey: $0)?.sorted { $0.first < $1.first } ?? [] }
        }
    }

    private let catalog: any ChunkCatalog
    private let manifests: ManifestCache

    package init(_ context: OwnerContext) {
        catalog = context.catalog
        manifests = ManifestCache(context)
    }

    /// - Parameters:
    ///   - hasPath: whether a path matches.
    ///   - isWanted: whether an entry with a matching path is a result.
    ///   - take: gets the results in the order of their paths, then of the snapshots that have them first.
    package func run(
        _ snapshots: [Snapshot], where hasPath: (ArraySlice<UInt8>) -> Bool,
        isWanted: (SnapshotEntry) -> Bool = { _ in true }, take: (Found) async throws -> Void
    ) async throws {
        var pending = Pending()
        for part in try await parts(of: snapshots, where: hasPath) {
            try Task.checkCancellation()
            for found in pending.remove(before: part.firstMatch) { try await take(found) }
            var links: [TreePath] = []
            for record in try await manifests.part(part.chunks).records() {
                guard let path = record.path, hasPath(path.bytes[...]) else { continue }
                guard let entry = SnapshotEntry(record) else {
                    links.append(path)
                    continue
                }
                if isWanted(entry) { pending.add(entry, in: part.snapshots) }
            }
            // The same link record may lead to another version of its file in each snapshot.
            for place in part.snapshots where !links.isEmpty {
                try Task.checkCancellation()
                let index = try await manifests.index(of: snapshots[place])
                for path in links {
                    guard let entry = try await index.entry(at: path)?.entry, isWanted(entry) else { continue }
                    pending.add(entry, in: [place])
                }
            }
        }
        for found in pending.remove(before: nil) { try await take(found) }
    }

    /// The parts that have a matching path, each once, in the order of their first matches.
    private func parts(of snapshots: [Snapshot], where hasPath: (ArraySlice<UInt8>) -> Bool) async throws -> [Part] {
        var seen: Set<ChunkID> = []
        var matching: [ChunkID: Part] = [:]
        for (place, snapshot) in snapshots.enumerated() {
            for chunks in try await manifests.root(of: snapshot).parts {
                try Task.checkCancellation()
                guard let id = chunks.first?.id else { continue }
                if seen.insert(id).inserted, let path = try await firstPath(in: chunks, named: id, where: hasPath) {
                    matching[id] = Part(chunks: chunks, firstMatch: path)
                }
                matching[id]?.snapshots.append(place)
            }
        }
        return matching.values.sorted { $0.firstMatch < $1.firstMatch }
    }

    private func firstPath(
        in chunks: [ChunkRef], named id: ChunkID, where hasPath: (ArraySlice<UInt8>) -> Bool
    ) async throws -> TreePath? {
        let list = try await catalog.paths(in: id)
        if let list {
            var last: TreePath?
            let isFound = PathList.contains(list) { path in
                guard hasPath(path) else { return false }
                last = TreePath(Array(path))
                return true
            }
            if isFound == false || last != nil { return last }
        }
        let paths = try await manifests.part(chunks).records().compactMap(\.path)
        // After a recovery there is none.
        if list == nil { try await catalog.keepPaths([id: PathList.encode(paths)]) }
        return paths.first { hasPath($0.bytes[...]) }
    }
}
