/// The segments of a cached file in order, a part at a time. No backup may run between two parts.
package struct CachedSegments: Sendable {
    private let cache: any FileCache
    private let file: CachedFile
    private let directory: SystemPath
    private var offset = 0
    /// Set after the last part. It stays false if the entry is damaged, or has been replaced since it was listed.
    package private(set) var isComplete = false

    package init(of file: CachedFile, in directory: SystemPath, _ cache: any FileCache) {
        self.cache = cache
        self.file = file
        self.directory = directory
    }

    /// nil when there are no more; `isComplete` then tells whether those were all.
    package mutating func next() async throws(CatalogError) -> [Segment]? {
        var part: [UInt8]? = offset == 0 ? file.content : []
        if file.isContinued { part = try await cache.content(of: file, in: directory, from: offset) }
        guard let part, let segments = try? FileContent.decode(part) else { return nil }
        offset += part.count
        isComplete = part.isEmpty
        return isComplete ? nil : segments
    }

    /// All of them at once; nil if they cannot be had.
    package func all() async throws(CatalogError) -> [Segment]? {
        var rest = self
        var segments: [Segment] = []
        while let part = try await rest.next() { segments += part }
        return rest.isComplete ? segments : nil
    }
}
