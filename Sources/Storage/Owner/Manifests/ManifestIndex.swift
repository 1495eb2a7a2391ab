import QuloudCore

/// A manifest, read where it is looked at: its records are in the order of their paths, so a path is found by halving.
struct ManifestIndex: Sendable {
    /// Where a record is.
    struct Place: Sendable {
        var part: Int
        var record: Int
    }

    let parts: Int
    /// Loads a part by its number.
    let part: @Sendable (Int) async throws -> ManifestPart
    /// The first path in a part; nil for a part that only continues a large file.
    let firstPath: @Sendable (Int) async throws -> TreePath?

    func record(at place: Place) async throws -> ManifestRecord? {
        guard place.part < parts else { return nil }
        let all = try await part(place.part)
        return place.record < all.count ? try all.record(place.record) : nil
    }

    /// The place behind `place`, in the next part at the end of one.
    func next(_ place: Place) async throws -> Place {
        let isLast = try await part(place.part).count <= place.record + 1
        return isLast ? Place(part: place.part + 1, record: 0) : Place(part: place.part, record: place.record + 1)
    }

    /// The last path in this part or, if it has none, before it.
    func lastPath(upTo number: Int) async throws -> TreePath? {
        guard let found = try await nearestPath(from: number, downTo: 0) else { return nil }
        return try await part(found.part).lastPath()
    }

    /// The first record whose path `isBehind`, which is false for all paths before it, and true for all that follow.
    func first(where isBehind: (TreePath) -> Bool) async throws -> Place {
        var (low, high) = (0, parts)
        while low < high {
            let middle = (low + high) / 2
            if let found = try await nearestPath(from: middle, downTo: low), isBehind(found.path) {
                high = found.part
            } else {
                low = middle + 1
            }
        }
        // What begins before it may hold it.
        if low > 0, let before = try await nearestPath(from: low - 1, downTo: 0) {
            let inside = try await part(before.part).first(where: isBehind)
            if let inside { return Place(part: before.part, record: inside) }
        }
        guard low < parts else { return Place(part: parts, record: 0) }
        return Place(part: low, record: try await part(low).first { _ in true } ?? 0)
    }

    /// Those parts that tell of some paths, in order: what is in them, and the folders above.
    func parts(around paths: [TreePath]) async throws -> [Int] {
        // Halving reads some parts for each path: from so many on, reading them all is less.
        guard !paths.contains(.base), paths.count * 16 < parts else { return Array(0..<parts) }
        var wanted: Set<Int> = []
        for path in paths {
            var folder = path.parent
            while folder != .base {
                wanted.insert(try await first { $0 >= folder }.part)
                folder = folder.parent
            }
            let (start, next) = (try await first { $0 >= path }, try await first { $0.isBehind(path) })
            wanted.formUnion(start.part...max(start.part, next.part))
        }
        return wanted.filter { $0 < parts }.sorted()
    }

    /// The first path of a part; of one that only goes on with a large file, that of a part before it.
    private func nearestPath(from part: Int, downTo low: Int) async throws -> (part: Int, path: TreePath)? {
        for part in stride(from: part, through: low, by: -1) {
            if let path = try await firstPath(part) { return (part, path) }
        }
        return nil
    }
}

extension ManifestIndex {
    init(parts: Int, part: @escaping @Sendable (Int) async throws -> ManifestPart) {
        self.init(parts: parts, part: part, firstPath: { try await part($0).firstPath() })
    }
}
