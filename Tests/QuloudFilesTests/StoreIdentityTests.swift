import Glibc
import QuloudCore
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudFiles

/// A store knows what it is, and nothing else is taken for it.
@Suite struct StoreIdentityTests {
    /// `MS_RDONLY` and `MS_REMOUNT`
    private let readOnlyAgain = UInt(1 | 32)

    private func reason(_ folder: TestFolder, _ path: String, expecting id: StoreID) async -> StoreRefusal.Reason? {
        do {
            _ = try await FileBlobStore.open(folder[path], expecting: id)
            return nil
        } catch {
            return (error as? StoreRefusal)?.reason
        }
    }

    @Test func itsNameIsKeptAndMovesWithIt() async throws {
        try await TestFolder.with { folder in
            let store = try await FileBlobStore.open(folder["blobs"])
            try await store.put([NamedBlob(name: .numbered(1), bytes: [1])])
            #expect(try await FileBlobStore.open(folder["blobs"]).id == store.id)
            try folder.directory().rename(Array("blobs".utf8), in: folder.directory(), to: Array("elsewhere".utf8))
            let moved = try await FileBlobStore.open(folder["elsewhere"], expecting: store.id)
            #expect(try await moved.content(of: .numbered(1)) == [1])
            #expect(try await FileBlobStore.open(folder["other"]).id != store.id)
        }
    }

    @Test func whatIsNotItIsRefusedAndLeftAlone() async throws {
        try await TestFolder.with { folder in
            let id = try await FileBlobStore.open(folder["blobs"]).id
            #expect(await reason(folder, "nowhere/blobs", expecting: id) == .missing)
            try folder.folder("empty")
            #expect(await reason(folder, "empty", expecting: id) == .empty)
            try folder.folder("files")
            try folder.file("files/notes.txt", "no store")
            #expect(await reason(folder, "files", expecting: id) == .unmarked)
            let other = try await FileBlobStore.open(folder["other"]).id
            #expect(await reason(folder, "other", expecting: id) == .foreign(other))
            #expect(try folder.names("empty").isEmpty)
            #expect(try folder.names("files").count == 1)
            #expect(try !folder.names().contains("nowhere"))
        }
    }

    @Test func aMarkerThatSaysNothingIsRefused() async throws {
        try await TestFolder.with { folder in
            let id = try await FileBlobStore.open(folder["blobs"]).id
            for text in ["", "quloud blobs 1\n", "quloud blobs 1\nstore \(id)", "quloud blobs 1\nstore 12\n"] {
                try folder.file("blobs/format", text)
                await #expect(throws: BlobStoreError.self) { try await FileBlobStore.open(folder["blobs"]) }
                await #expect(throws: BlobStoreError.self) {
                    try await FileBlobStore.open(folder["blobs"], expecting: id)
                }
            }
        }
    }

    @Test(.enabled(if: isRoot, "mounting needs root")) func aReadOnlyVolumeIsRefused() async throws {
        try await TestFolder.with { folder in
            let path = String(decoding: folder["disk"], as: UTF8.self)
            try folder.folder("disk")
            guard mount("none", path, "tmpfs", 0, "size=3m") == 0 else { try Test.cancel("mounting is not permitted") }
            defer { _ = umount2(path, Int32(MNT_DETACH)) }
            let id = try await FileBlobStore.open(folder["disk/blobs"]).id
            try #require(mount("none", path, "tmpfs", readOnlyAgain, "") == 0)
            #expect(await reason(folder, "disk/blobs", expecting: id) == .readOnly)
            #expect(throws: StoreRefusal.self) { try FileBlobStore.inspect(folder["disk/blobs"], expecting: id) }
        }
    }

    /// Whoever has it open works on it, wherever it went; what takes its place is not touched.
    @Test func aStoreThatIsMovedWhileItIsOpenGoesOn() async throws {
        try await TestFolder.with { folder in
            let store = try await FileBlobStore.open(folder["blobs"])
            try folder.directory().rename(Array("blobs".utf8), in: folder.directory(), to: Array("away".utf8))
            try folder.folder("blobs")
            try await store.put([NamedBlob(name: .numbered(1), bytes: [1])])
            #expect(try await store.content(of: .numbered(1)) == [1])
            #expect(try await store.content(of: .numbered(2)) == nil)
            #expect(try folder.names("blobs").isEmpty)
            #expect(try await FileBlobStore.open(folder["away"], expecting: store.id).content(of: .numbered(1)) == [1])
        }
    }
}
