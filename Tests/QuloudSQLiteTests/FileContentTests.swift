import QuloudCore
import QuloudSQLite
import QuloudTestKit
import QuloudTestTraits
import Testing

@Suite struct FileContentTests {
    private let place = SystemPath("/srv".utf8)

    /// A photo of 5 MB has about eight segments, which is just too much for a row of `files`.
    @Test func aPhotoTakesNoPageOfItsOwn() async throws {
        try await withTemporaryFolder { folder in
            let path = folder + "/catalog.sqlite"
            let catalog = try await SQLiteOwnerCatalog.open(at: path)
            let content = [UInt8](repeating: 7, count: 8 * FileContent.segmentCount)
            let photos = (1000..<3000).map { Sample.file("\($0).jpg", content: content) }
            try await catalog.apply([CacheChange(directory: place, changed: photos, removed: [])])
            #expect(try await catalog.cached(in: place, from: [], limit: photos.count) == photos)
            try await catalog.close()
            let size = try RawFile.read(path).count
            #expect(size < 2 * photos.count * content.count)
        }
    }

    @Test func contentOfAnySizeReplacesContentOfAnyOther() async throws {
        let sizes = [0, 1, 768, 769, CachedFile.listedSizeMax, CachedFile.listedSizeMax + 1, CachedFile.partSize + 1]
        try await withTemporaryFolder { folder in
            let catalog = try await SQLiteOwnerCatalog.open(at: folder + "/catalog.sqlite")
            for (turn, size) in sizes.flatMap({ old in sizes.flatMap { [old, $0] } }).enumerated() {
                let file = Sample.file("photo", content: [UInt8](repeating: UInt8(turn), count: size))
                try await catalog.apply([CacheChange(directory: place, changed: [file], removed: [])])
                let listed = try #require(try await catalog.cached(in: place, from: [], limit: 1).first)
                #expect(listed.content == (size > CachedFile.listedSizeMax ? [] : file.content))
                var whole: [UInt8] = []
                while let part = try await catalog.content(of: listed, in: place, from: whole.count), !part.isEmpty {
                    whole += part
                }
                #expect(whole == file.content)
            }
            try await catalog.close()
        }
    }
}
