import Glibc
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudTestKit
import Testing

/// The stamp of a disk changes with all that a look could notice, and with nothing else.
@Suite struct DiskActivityTests {
    /// The store is in `disks/usb`, and is reached through a link.
    private func withStore(_ body: (String, DiskMedium) async throws -> Void) async throws {
        try await withTemporaryFolder { folder in
            try #require(mkdir(folder + "/disks", 0o700) == 0 && mkdir(folder + "/disks/usb", 0o700) == 0)
            try #require(symlink("disks/../disks/usb", folder + "/link") == 0)
            let medium = DiskMedium(folder + "/link")
            try await medium.create(.numbered(1), keyFile: [1])
            try await body(folder, medium)
        }
    }

    /// As a daemon does it. Returns the stamp from before.
    private func look(at medium: DiskMedium) async throws -> Int? {
        let stamp = await medium.activityStamp()
        _ = try await medium.identity()
        return stamp
    }

    @Test func looksAndNeighboursLeaveTheStampAlone() async throws {
        try await withStore { folder, medium in
            let stamp = try #require(try await look(at: medium))
            _ = try await (medium.identity(), medium.room(), medium.fileSystemID(), medium.writeObstacle())
            #expect(mkdir(folder + "/disks/other", 0o700) == 0 && mkdir(folder + "/other", 0o700) == 0)
            #expect(await medium.activityStamp() == stamp)
            _ = try await medium.read("key")
            #expect(await medium.activityStamp() != stamp)
        }
    }

    @Test(arguments: ["marker", "store", "permissions", "parent", "link"])
    func aChangeOnTheWayChangesTheStamp(to part: String) async throws {
        try await withStore { folder, medium in
            let store = folder + "/disks/usb/quloud-store"
            let stamp = try await look(at: medium)
            let result =
                switch part {
                case "marker": unlink(store + "/format")
                case "store": rename(store, folder + "/away")
                case "permissions": chmod(store, 0o750)
                case "parent": rename(folder + "/disks", folder + "/away")
                default: unlink(folder + "/link")
                }
            try #require(result == 0)
            let changed = try await look(at: medium)
            #expect(changed != stamp)
            #expect(await medium.activityStamp() == changed)
        }
    }

    private func write(_ pack: PackID, to medium: DiskMedium) async throws {
        let batch = medium.blobs.batch(into: pack, isNew: true)
        try await batch.write([1, 2, 3], at: 0)
        try await batch.commit()
    }

    @Test func aDeletedPackIsAChangeAndReadingIsNone() async throws {
        try await withStore { (folder, medium) async throws in
            let pack = PackID(Bytes32())
            _ = try await look(at: medium)
            try await write(pack, to: medium)
            _ = try await look(at: medium)
            let stamp = await medium.changeStamp()
            #expect(try await medium.blobs.size(of: pack) != nil)
            #expect(await medium.changeStamp() == stamp)
            try #require(unlink(folder + "/disks/usb/quloud-store/00/\(pack)") == 0)
            #expect(await medium.changeStamp() != stamp)
        }
    }

    @Test func aDeletedFolderIsMadeAgainForTheNextPack() async throws {
        try await withStore { (folder, medium) async throws in
            let (store, pack) = (folder + "/disks/usb/quloud-store", PackID(Bytes32()))
            _ = try await look(at: medium)
            try await medium.blobs.remove([pack])
            try #require(medium.rest() || medium.rest())
            try #require(rmdir(store + "/00") == 0)
            try await write(pack, to: medium)
            #expect(access(store + "/00/\(pack)", F_OK) == 0)
        }
    }

    @Test func aFolderThatWasMissingIsNoticedWhenItReturns() async throws {
        try await withStore { folder, medium in
            try #require(rename(folder + "/disks", folder + "/away") == 0)
            let stamp = try await look(at: medium)
            #expect(await medium.activityStamp() == stamp)
            try #require(rename(folder + "/away", folder + "/disks") == 0)
            #expect(await medium.activityStamp() != stamp)
        }
    }

    @Test func aHoldersFolderIsWatchedToo() async throws {
        try await withTemporaryFolder { folder in
            let blobs = try await FileBlobStore.openWatched(Array((folder + "/blobs").utf8), expecting: nil)
            let stamp = try #require(await blobs.activityStamp())
            _ = try await blobs.room()
            #expect(await blobs.activityStamp() == stamp)
            try #require(unlink(folder + "/blobs/format") == 0)
            #expect(await blobs.activityStamp() != stamp)
        }
    }
}
