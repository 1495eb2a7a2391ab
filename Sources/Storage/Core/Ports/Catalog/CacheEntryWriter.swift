/// Writes one entry of the file cache a part at a time.
///
/// Missing segments read as holes, so half an entry would restore zeros. The cache therefore does not know the file
/// until `commit` writes its stamp.
package struct CacheEntryWriter: Sendable {
    private let cache: any FileCache
    private let directory: SystemPath
    private let name: [UInt8]
    private let stamp: FileStamp
    /// The first part, which is written with the stamp, and then what is not staged yet.
    private var content: [UInt8] = []
    private var stagedCount = 0

    package init(_ name: [UInt8], in directory: SystemPath, stamp: FileStamp, to cache: any FileCache) {
        self.cache = cache
        self.directory = directory
        self.name = name
        self.stamp = stamp
    }

    package mutating func add(_ bytes: [UInt8]) async throws(CatalogError) {
        content += bytes
        while content.count >= 2 * CachedFile.partSize { try await stagePart() }
    }

    package mutating func commit() async throws(CatalogError) {
        if content.count > CachedFile.partSize { try await stagePart() }
        try await writeStamp()
    }

    private mutating func stagePart() async throws(CatalogError) {
        let range = CachedFile.partSize..<min(content.count, 2 * CachedFile.partSize)
        try await cache.stage(Array(content[range]), at: CachedFile.partSize + stagedCount, of: name, in: directory)
        content.removeSubrange(range)
        stagedCount += range.count
    }

    private func writeStamp() async throws(CatalogError) {
        var file = CachedFile(name: name, stamp: stamp, content: Array(content.prefix(CachedFile.partSize)))
        file.isContinued = stagedCount > 0
        try await cache.apply([CacheChange(directory: directory, changed: [file], removed: [])])
    }
}
