import Glibc
import QuloudCore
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
