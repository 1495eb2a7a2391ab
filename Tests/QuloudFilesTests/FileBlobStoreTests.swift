import Glibc
import QuloudCore
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Synchronization
import Testing

@testable import QuloudFiles

@Suite struct FileBlobStoreTests {
    private func blobs(_ count: Int, size: Int = 1000) -> [NamedBlob] {
        let entropy = SeededEntropy(seed: 3)
        return (0..<count).map { _ in NamedBlob(name: .drawn(from: entropy), bytes: entropy.bytes(size)) }
    }

    /// A store whose calls can be made to fail.
    private func calls(failing: FailingCalls) -> BlobCalls {
        var calls = BlobCalls.system
        calls.write = { (file, bytes, offset) throws(Errno) in
            try failing.check("write")
            try BlobCalls.system.write(file, bytes, offset)
        }
        calls.syncFile = { (file) throws(Errno) in
            try failing.check("fsync")
            try file.sync()
        }
        calls.syncDirectory = { (directory) throws(Errno) in
            try failing.check("fsync directory")
            try directory.sync()
        }
        return calls
    }

    private func withStore(
        _ body: (TestFolder, FileBlobStore, FailingCalls) async throws -> Void
    ) async throws {
        try await TestFolder.with { folder in
            let failing = FailingCalls()
            let store = try await FileBlobStore.open(
                folder["blobs"], calls: calls(failing: failing))
            try await body(folder, store, failing)
        }
    }

    @Test func blobsLieInTheDirectoryOfTheirFirstByteForTheirOwnerOnly() async throws {
        try await TestFolder.with { folder in
            let store = try await FileBlobStore.open(folder["new/blobs"])
            let blob = NamedBlob(name: .numbered(7), bytes: [1, 2, 3])
            try await store.put([blob])
            let shard = try folder.directory(Array("new/blobs/00".utf8))
            let status = try shard.status(of: Array(blob.name.description.utf8))
            #expect(status.permissions == 0o600)
            #expect(try shard.status().permissions == 0o700)
            #expect(status.links == 1)
            #expect(try folder.names("new/blobs").count == 256 + 3)
            #expect(try folder.names("new/blobs/tmp").isEmpty)
        }
    }

    @Test func remnantsOfACrashGoAwayAndForeignFilesAreNoBlobs() async throws {
        try await TestFolder.with { folder in
            _ = try await FileBlobStore.open(folder["blobs"])
            try folder.file("blobs/tmp/.tmp-0123", "half")
            try folder.file("blobs/00/notes.txt", "not a blob")
            let misplaced = HoldingKey.numbered(1).description
            try folder.file("blobs/ff/\(misplaced)", "in the wrong directory")
            let store = try await FileBlobStore.open(folder["blobs"])
            #expect(try folder.names("blobs/tmp").isEmpty)
            #expect(try await store.packs(after: nil, limit: 10).isEmpty)
        }
    }

    @Test func aStoreOfAnotherFormatIsRefused() async throws {
        try await TestFolder.with { folder in
            _ = try await FileBlobStore.open(folder["blobs"])
            try folder.file("blobs/format", "quloud blobs 3\n")
            let error = await #expect(throws: BlobStoreError.self) { try await FileBlobStore.open(folder["blobs"]) }
            #expect(error?.description.contains("another version") == true)
        }
    }

    @Test func aDirectoryThatIsMissingIsMadeAgain() async throws {
        try await TestFolder.with { folder in
            _ = try await FileBlobStore.open(folder["blobs"])
            try folder.directory(Array("blobs".utf8)).removeDirectory(Array("7f".utf8))
            _ = try await FileBlobStore.open(folder["blobs"])
            #expect(try folder.names("blobs/7f").isEmpty)
        }
    }

    @Test(arguments: ["write", "fsync", "fsync directory"])
    func aFailingDeviceEndsPutting(call: String) async throws {
        try await withStore { folder, store, failing in
            let kept = NamedBlob(name: .numbered(1), bytes: [1])
            try await store.put([kept])
            failing.fail(call, with: EIO, after: 0)
            let error = await #expect(throws: BlobStoreError.self) { try await store.put(blobs(5)) }
            #expect(error?.kind == .degraded)
            // A device that seems to work again cannot be believed.
            failing.mend()
            let later = await #expect(throws: BlobStoreError.self) { try await store.put(blobs(1)) }
            #expect(later?.kind == .degraded)
            #expect(try await store.content(of: kept.name) == kept.bytes)
            #expect(try folder.names("blobs/tmp").isEmpty)
            let again = try await FileBlobStore.open(folder["blobs"])
            try await again.put(blobs(5))
        }
    }

    @Test(arguments: ["write", "fsync"])
    func noRoomLeavesNothingReadableAndPasses(call: String) async throws {
        try await withStore { _, store, failing in
            let blob = blobs(1)[0]
            failing.fail(call, with: ENOSPC, after: 0)
            let error = await #expect(throws: BlobStoreError.self) { try await store.put([blob]) }
            #expect(error?.kind == .full)
            #expect(try await store.content(of: blob.name)?.allSatisfy { $0 == 0 } == true)
            failing.mend()
            try await store.put([blob])
            #expect(try await store.content(of: blob.name) == blob.bytes)
        }
    }

    @Test func aBatchIsSyncedOnceAndItsDirectoryOnlyAtFirst() async throws {
        try await withStore { _, store, synced in
            for batch in 0..<3 {
                let writes = (0..<10).map { (offset: Int64(10 * batch + $0) * 4096, bytes: [UInt8(1)]) }
                try await store.put(writes, into: .numbered(1), isNew: batch == 0)
            }
            #expect(synced.count("fsync") == 3)
            #expect(synced.count("fsync directory") == 1)
        }
    }

    @Test func aStoreWithoutPacksIsClosedToOlderVersions() async throws {
        try await TestFolder.with { folder in
            let id = try await FileBlobStore.open(folder["blobs"]).id
            try folder.file("blobs/format", "quloud blobs 1\nstore \(id)\n")
            _ = try await FileBlobStore.open(folder["blobs"], expecting: id)
            let marker = try AtomicFile.read(folder["blobs/format"], sizeMax: 256)
            #expect(marker == Array("quloud blobs 2\nstore \(id)\n".utf8))
        }
    }

    @Test(.enabled(if: isRoot, "mounting needs root"))
    func aFullDiskRefusesAndGoesOn() async throws {
        try await TestFolder.with { folder in
            let path = String(decoding: folder["disk"], as: UTF8.self)
            try folder.folder("disk")
            guard mount("none", path, "tmpfs", 0, "size=3m") == 0 else { try Test.cancel("mounting is not permitted") }
            defer { _ = umount2(path, Int32(MNT_DETACH)) }
            let store = try await FileBlobStore.open(folder["disk/blobs"])
            #expect(store.fileSystem == .tmpfs)
            let few = Array(blobs(3, size: 500_000))
            try await store.put(few)
            let error = await #expect(throws: BlobStoreError.self) {
                try await store.put(Array(blobs(9, size: 500_000).dropFirst(3)))
            }
            #expect(error?.kind == .full)
            #expect(try folder.names("disk/blobs/tmp").isEmpty)
            #expect(try await store.punch([0..<503_808], in: few[0].name))
            try await store.put([few[0]])
            for file in few { #expect(try await store.content(of: file.name) == file.bytes) }
        }
    }
}

/// Counts calls, and fails those of one kind from the n-th on.
final class FailingCalls: Sendable {
    private struct State {
        var counts: [String: Int] = [:]
        var failing: (call: String, code: Int32, from: Int)?
    }
    private let state = Mutex(State())

    func fail(_ call: String, with code: Int32, after count: Int) {
        state.withLock { $0.failing = (call, code, ($0.counts[call] ?? 0) + count) }
    }
    func mend() { state.withLock { $0.failing = nil } }
    func count(_ call: String) -> Int { state.withLock { $0.counts[call] ?? 0 } }

    func check(_ call: String) throws(Errno) {
        let code: Int32? = state.withLock { state in
            let count = state.counts[call] ?? 0
            state.counts[call] = count + 1
            guard let failing = state.failing, failing.call == call, count >= failing.from else { return nil }
            return failing.code
        }
        if let code { throw Errno(code, call) }
    }
}
