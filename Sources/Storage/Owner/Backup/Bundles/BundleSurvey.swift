import QuloudCore

/// Counts the live bytes of each bundle over the whole file cache, because other sets may use the same bundles.
struct BundleSurvey {
    private(set) var bundles: [ChunkID: BundleUse] = [:]
    /// All that were looked at.
    private(set) var files = 0

    /// - Parameter named: the paths of this backup.
    init(_ context: OwnerContext, tree: any SourceTree, named: NamedPaths) async throws {
        let sizeMax = context.settings.chunkSizes.bundled
        for try await directories in context.catalog.directoryPages(of: 256) {
            for directory in directories {
                try Task.checkCancellation()
                let isWalked = named.contains(directory) || !named.folders(above: directory).isEmpty
                let cached = try await context.catalog.cached(in: directory)
                files += cached.count
                let small = cached.filter { $0.stamp.size <= sizeMax }
                // The cache still has the files of a folder that was deleted or renamed.
                if isWalked, !small.isEmpty, await tree.isGone(directory) { continue }
                let namedFiles = named.ways(from: directory)
                for file in small { add(file, isWalked: isWalked || namedFiles.contains(file.name)) }
            }
        }
    }

    private mutating func add(_ file: CachedFile, isWalked: Bool) {
        guard let segment = file.onlySegment, segment.length < segment.chunk.plainSize else { return }
        var use = bundles[segment.chunk.id] ?? BundleUse(size: segment.chunk.plainSize)
        use.live += segment.length
        if isWalked, file.database == nil { use.movable += segment.length }
        bundles[segment.chunk.id] = use
    }
}

extension CachedFile {
    /// The segment of a file that has exactly one, as a bundled file does.
    var onlySegment: Segment? {
        guard content.count == FileContent.segmentCount else { return nil }
        return try? FileContent.decode(content).first
    }
}
