import QuloudCore
import QuloudSQLite
import QuloudTestKit
import QuloudTestTraits
import Testing

@Suite struct HugeFileTests {
    /// The segments of a file of 5.5 TB take more than the billion bytes that SQLite allows for a blob.
    @Test(.longForm) func theFileCacheHasNoLimitOnSegments() async throws {
        try await withTemporaryFolder { folder in
            let catalog = try await SQLiteOwnerCatalog.open(at: folder + "/catalog.sqlite")
            var content = [UInt8](repeating: 7, count: 1_000_000_001)
            content[content.count - 1] = 8
            let (file, place) = (Sample.file("image", content: content), SystemPath("/srv".utf8))
            try await catalog.apply([CacheChange(directory: place, changed: [file], removed: [])])
            let listed = try #require(try await catalog.cached(in: place).first)
            let lastStart = content.count - content.count % CachedFile.partSize
            #expect(try await catalog.content(of: listed, in: place, from: lastStart) == Array(content[lastStart...]))
            try await catalog.close()
        }
    }
}
