package import QuloudCore
import QuloudCrypto

/// The contract of `FileCache`, rule by rule.
package enum FileCacheConformance: String, ConformanceRule {
    case roundTrip, unknownDirectoryIsEmpty, changedReplaces, removedForgets, removeUnknownSucceeds, applyNothing
    case applyAgainChangesNothing, namesInOrderOfBytes, directoriesAreApart, manyDirectoriesInOneCall
    case bigContentRoundTrips, directoriesArePaged, survivesReopen, filesArePaged, stagedEntryIsWholeOrAbsent

    /// Checks this rule against a fresh cache. Throws `ConformanceFailure`, or whatever the cache throws.
    package func check(_ make: @Sendable () async throws -> PortUnderTest<any OwnerCatalog>) async throws {
        let subject = try await make()
        let cache = subject.port
        switch self {
        case .namesInOrderOfBytes, .directoriesAreApart, .manyDirectoriesInOneCall, .bigContentRoundTrips:
            try await checkNames(cache)
        case .directoriesArePaged: try await checkDirectories(cache)
        case .filesArePaged: try await checkPages(cache)
        case .stagedEntryIsWholeOrAbsent: try await checkStaging(cache)
        case .survivesReopen:
            try await apply([Sample.file("a")], in: cache)
            try require(
                try await subject.reopen().cached(in: Self.folder), is: [Sample.file("a")], "files after reopening")
        default: try await checkChanges(cache)
        }
    }

    private func checkDirectories(_ cache: any FileCache) async throws {
        let paths = ["/b", "/a/b", "/a", "/c"].map { SystemPath($0.utf8) }
        try await cache.apply(paths.map { CacheChange(directory: $0, changed: [Sample.file("x")], removed: []) })
        let all = paths.sorted { $0.lexicographicallyPrecedes($1) }
        try require(
            try await cache.directories(after: nil, limit: 3), is: Array(all.prefix(3)), "the first directories")
        try require(try await cache.directories(after: all[2], limit: 3), is: [all[3]], "the rest")
        try require(try await cache.directories(after: all[3], limit: 3), is: [], "what comes after the last")
    }

    private func checkPages(_ cache: any FileCache) async throws {
        let files = ["a", "ab", "b", "c", "d"].map { Sample.file($0) }
        try await apply(files, in: cache)
        let page = try await cache.cached(in: Self.folder, from: files[0].nextName, limit: 2)
        try require(page, is: Array(files[1...2]), "a page")
        let found = try await cache.cached(["a", "aa", "d", "e"].map { Array($0.utf8) }, in: Self.folder)
        try require(found, is: [files[0].name: files[0], files[4].name: files[4]], "files by name")
    }

    private func checkStaging(_ cache: any FileCache) async throws {
        let bytes = SeededEntropy(seed: 4).bytes(3 * CachedFile.partSize + 128)
        try await apply([Sample.file("a", content: bytes)], in: cache)
        let listed = try await cache.cached(in: Self.folder, from: [], limit: 1)
        try require(listed.map { $0.isContinued && $0.content.isEmpty }, is: [true], "a long entry is only announced")
        for parts in [3, 2, 1] {
            let content = Array(bytes.suffix(parts * CachedFile.partSize + (parts == 3 ? 128 : 0)))
            let file = Sample.file("a", inode: UInt64(10 + parts), content: content)
            var entry = CacheEntryWriter(file.name, in: Self.folder, stamp: file.stamp, to: cache)
            try await entry.add(content)
            if parts > 1 { try require(try await cache.cached(in: Self.folder).isEmpty, "half an entry is listed") }
            try await entry.commit()
            try require(try await cache.cached(in: Self.folder) == [file], "the entry of \(parts) parts")
            let stale = try await cache.content(of: listed[0], in: Self.folder, from: CachedFile.partSize)
            try require(stale == nil, "a part of another version")
        }
    }

    private static let folder = SystemPath("/srv/photos".utf8)

    private func apply(
        _ changed: [CachedFile], removing names: [String] = [], in cache: any FileCache
    ) async throws {
        let removed = names.map { Array($0.utf8) }
        try await cache.apply([CacheChange(directory: Self.folder, changed: changed, removed: removed)])
    }

    private func requireFiles(_ files: [CachedFile], in cache: any FileCache) async throws {
        try require(try await cache.cached(in: Self.folder), is: files, "files")
    }

    private func checkChanges(_ cache: any FileCache) async throws {
        let files = [Sample.file("a"), Sample.file("b", inode: .max, content: [])]
        try require(try await cache.cached(in: Self.folder), is: [], "files of an unknown directory")
        try await apply(files, in: cache)
        switch self {
        case .changedReplaces:
            let other = Sample.file("a", inode: 7, content: [9])
            try await apply([other], in: cache)
            try await requireFiles([other, files[1]], in: cache)
        case .removedForgets:
            try await apply([Sample.file("c")], removing: ["a"], in: cache)
            try await requireFiles([files[1], Sample.file("c")], in: cache)
        case .removeUnknownSucceeds:
            try await apply([], removing: ["x", "x"], in: cache)
            try await cache.apply([CacheChange(directory: [], changed: [], removed: [[1]])])
            try await requireFiles(files, in: cache)
        case .applyNothing:
            try await apply([], in: cache)
            try await cache.apply([])
            try await requireFiles(files, in: cache)
        case .applyAgainChangesNothing:
            try await apply(files, in: cache)
            try await requireFiles(files, in: cache)
        default:
            try await requireFiles(files, in: cache)
        }
    }

    private func checkNames(_ cache: any FileCache) async throws {
        let stamp = Sample.file("").stamp
        switch self {
        case .namesInOrderOfBytes:
            let names: [[UInt8]] = [[0x61, 0xFF], [0xFF], [0x61], [0x61, 0x00, 0x62], [0x5A], [0xC3, 0xBC]]
            try await apply(names.map { CachedFile(name: $0, stamp: stamp, content: []) }, in: cache)
            let found = try await cache.cached(in: Self.folder).map(\.name)
            try require(found, is: names.sorted { $0.lexicographicallyPrecedes($1) }, "names")
        case .bigContentRoundTrips:
            let big = CachedFile(name: [1], stamp: stamp, content: SeededEntropy(seed: 2).bytes(3 << 20))
            try await apply([big], in: cache)
            try require(try await cache.cached(in: Self.folder) == [big], "the content is another")
            try require(try await cache.pages(of: [1], in: Self.folder).isEmpty, "pages that nobody gave")
            // Nothing of a longer content may stay behind a shorter one.
            for count in [(128 << 10) + 1, 64 << 10, (64 << 10) - 1] {
                let shorter = CachedFile(name: [1], stamp: stamp, content: Array(big.content.suffix(count)))
                try await apply([shorter], in: cache)
                try require(try await cache.cached(in: Self.folder) == [shorter], "the content of \(count) bytes")
            }
            var database = big
            database.database = SHA256.hash([7])
            database.pages = SeededEntropy(seed: 3).bytes(200_000)
            try await apply([database], in: cache)
            var told = big
            told.database = database.database
            try require(try await cache.cached(in: Self.folder) == [told], "pages are told apart")
            try require(try await cache.pages(of: [1], in: Self.folder) == database.pages, "the pages are others")
            try require(try await cache.pages(of: [2], in: Self.folder).isEmpty, "pages of no file")
            try await apply([big], in: cache)
            try require(try await cache.pages(of: [1], in: Self.folder).isEmpty, "pages of what was there before")
        default:
            // `/`, its neighbours in order, and a path that is not UTF-8.
            let directories: [SystemPath] = [[], Self.folder, Self.folder + [0x2F, 0x61], [0x2F, 0xFF], [0x2F]]
            let changes = directories.enumerated().map {
                CacheChange(directory: $1, changed: [Sample.file("a", inode: UInt64($0))], removed: [[7]])
            }
            if self == .directoriesAreApart {
                for change in changes { try await cache.apply([change]) }
            } else {
                try await cache.apply(changes)
            }
            for change in changes {
                try require(try await cache.cached(in: change.directory), is: change.changed, "files")
            }
        }
    }
}
