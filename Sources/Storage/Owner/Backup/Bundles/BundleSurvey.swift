import QuloudCore

/// Counts the live bytes of each bundle over the whole file cache, because other sets may use the same bundles.
struct BundleSurvey {
    private(set) var bundles: [ChunkID: BundleUse] = [:]
    /// All that were looked at.
    private(set) var files = 0

    /// - Parameter named: the paths of this backup.
    init(_ context: OwnerContext, tree: any SourceTree, named: NamedPaths) async throws {
        for try await directories in context.catalog.directoryPages(of: 256) {
            for directory in directories {
                let isWalked = named.contains(directory) || !named.folders(above: directory).isEmpty
                let namedFiles = named.ways(from: directory)
                var isGone: Bool? = isWalked ? nil : false
                for try await page in context.catalog.filePages(in: directory) {
                    try Task.checkCancellation()
                    files += page.count
                    // The cache still has the files of a folder that was deleted or renamed.
                    if isGone == nil { isGone = await tree.isGone(directory) }
                    guard isGone == false else { continue }
                    for file in page where file.stamp.size <= context.settings.chunkSizes.bundled {
                        add(file, isWalked: isWalked || namedFiles.contains(file.name))
                    }
                }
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
