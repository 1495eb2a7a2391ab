import Glibc
import QuloudCore
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudFiles

/// Restores onto what is there, and onto file systems that know less.
@Suite struct RestoreOntoTests {
    private func small(_ text: String, _ content: String = "new", mode: UInt16 = 0o640) throws -> SmallFile {
        SmallFile(path: try .of(text), content: Array(content.utf8), attributes: plainAttributes(mode: mode))
    }

    private static let size: Int64 = 9 << 20

    /// A list that lets another user read: version 2; owner rwx, user 1234 r-x, group r-x, mask r-x, others nothing.
    private static let list: [UInt8] =
        [2, 0, 0, 0] + entry(0x01, 7) + entry(0x02, 5, 1234) + entry(0x04, 5) + entry(0x10, 5) + entry(0x20, 0)

    private static func entry(_ tag: UInt8, _ permissions: UInt8, _ id: UInt32 = .max) -> [UInt8] {
        [tag, 0, permissions, 0] + (0..<4).map { UInt8(truncatingIfNeeded: id >> (8 * $0)) }
    }

    /// A 640 file became readable for whom the folder's default list names.
    @Test func whatWasSavedWithoutAListHasNone() async throws {
        try await TestFolder.with { folder in
            let inside = try folder.folder("shared")
            do {
                try inside.directory().setXattr(ExtendedAttribute.defaultAccessControl, Self.list)
            } catch {
                try Test.cancel("the file system has no access control lists")
            }
            let tree = try FileRestoreTree(root: inside.path, overwrite: false)
            try await tree.makeDirectory(.of("d"))
            #expect(try await tree.makeFiles([small("file"), small("d/file")]).flatMap { try $0.get() }.isEmpty)
            let large = try await tree.makeFile(.of("large"), size: Self.size, continuing: nil)
            #expect(try await large.finish(size: 0, attributes: plainAttributes(mode: 0o640)).isEmpty)
            #expect(try await tree.finishDirectory(.of("d"), attributes: plainAttributes(mode: 0o750)).isEmpty)
            for (name, mode) in [("file", 0o640), ("large", 0o640), ("d", 0o750), ("d/file", 0o640)] {
                let opened = try FileDescriptor.open(inside[name], O_RDONLY)
                #expect(try opened.xattrNames().filter(ExtendedAttribute.isExact).isEmpty, "\(name)")
                #expect(try opened.status().permissions == UInt16(mode), "\(name)")
            }
            // One that was saved is set.
            var attributes = plainAttributes(mode: 0o750)
            attributes.xattrs = [ExtendedAttribute(name: ExtendedAttribute.accessControl, value: Self.list)]
            let listed = SmallFile(path: try .of("listed"), content: [], attributes: attributes)
            #expect(try await tree.makeFiles([listed])[0].get().isEmpty)
            let found = try inside.directory().xattr(
                ExtendedAttribute.accessControl, of: Array("listed".utf8), sizeMax: 1000)
            #expect(found == Self.list)
        }
    }

    /// The group's bits of the mode are the mask: what anybody in the list may have.
    @Test func withoutItsListAFileOpensToNobodyMore() {
        let list =
            [2, 0, 0, 0] + Self.entry(0x01, 6) + Self.entry(0x02, 6, 7) + Self.entry(0x04, 0) + Self.entry(0x10, 6)
        #expect(AccessControl.mode(0o664, without: list + Self.entry(0x20, 4)) == 0o604)
        #expect(AccessControl.mode(0o750, without: Self.list) == 0o750)
        #expect(AccessControl.mode(0o770, without: []) == 0o700)
        #expect(AccessControl.mode(0o4770, without: [1, 2, 3]) == 0o4700)
    }

    @Test func directoriesTellHowTheyCameToBeThere() async throws {
        try await TestFolder.with { folder in
            try folder.folder("found")
            let new = try FileRestoreTree(root: folder["new"], overwrite: false)
            #expect(try await new.makeDirectory(.base) == .made)
            let tree = try FileRestoreTree(root: folder.path, overwrite: false)
            #expect(try await tree.makeDirectory(.base) == .found)
            #expect(try await tree.makeDirectory(.of("found")) == .found)
            #expect(try await tree.makeDirectory(.of("d")) == .made)
            #expect(try await tree.makeDirectory(.of("d")) == .unfinished)
            _ = try await tree.finishDirectory(.of("d"), attributes: plainAttributes(mode: 0o755))
            #expect(try await tree.makeDirectory(.of("d")) == .found)
            // What is there keeps what it has.
            _ = try await tree.finishDirectory(.of("found"), origin: .found, attributes: nil)
            #expect(try folder.directory().status(of: Array("found".utf8)).modifiedSeconds > 1_000_000)
        }
    }

    @Test func whatIsThereIsFoundWithItsContent() async throws {
        try await TestFolder.with { folder in
            try folder.file("file", "content", mode: 0o604)
            try folder.symlink("link", to: "file")
            let tree = try FileRestoreTree(root: folder.path, overwrite: false)
            #expect(try await tree.look(at: .of("nothing")) == nil)
            let found = try #require(try await tree.look(at: .of("file")))
            #expect(found.kind == .file && found.size == 7 && found.attributes.mode == 0o604)
            #expect(try await found.file?.read(at: 3, count: 100) == Array("tent".utf8))
            let link = try #require(try await tree.look(at: .of("link")))
            #expect(link.kind == .symlink(target: Array("file".utf8)) && link.file == nil)
        }
    }

    @Test func whatCameOfALargeFileIsKeptAndUsed() async throws {
        try await TestFolder.with { folder in
            let path = try TreePath.of("large")
            do {
                let tree = try FileRestoreTree(root: folder.path, overwrite: false)
                #expect(await tree.part(of: path) == nil)
                let file = try await tree.makeFile(path, size: Self.size, continuing: nil)
                #expect(file.isKept)
                try await file.write([1, 2, 3], from: 0, count: 3, at: 5)
                // Nobody else may work at it meanwhile: another restore begins on its own.
                let other = try FileRestoreTree(root: folder.path, overwrite: false)
                #expect(await other.part(of: path) == nil)
                #expect(try await other.makeFile(path, size: Self.size, continuing: nil).isKept == false)
            }
            #expect(try folder.names() == [".quloud-part-large"])
            let tree = try FileRestoreTree(root: folder.path, overwrite: false)
            // The thread that wrote last may have the file open for a moment longer.
            var left = await tree.part(of: path)
            for _ in 0..<3000 where left == nil {
                try await Task.sleep(for: .milliseconds(20))
                left = await tree.part(of: path)
            }
            let part = try #require(left)
            #expect(try await part.read(at: 5, count: 3) == [1, 2, 3])
            let file = try await tree.makeFile(path, size: Self.size, continuing: part)
            try await file.write([4], from: 0, count: 1, at: 8)
            #expect(try await file.finish(size: 9, attributes: plainAttributes()).isEmpty)
            #expect(try folder.names() == ["large"])
            #expect(Array(try folder.content("large").utf8) == [0, 0, 0, 0, 0, 1, 2, 3, 4])
        }
    }

    @Test(arguments: [true, false]) func aPlantedLinkIsNotTakenForAPartialFile(isHard: Bool) async throws {
        try await TestFolder.with { folder in
            try folder.file("victim", "untouched", mode: 0o1600)
            let (victim, part) = (
                String(decoding: folder["victim"], as: UTF8.self),
                String(decoding: folder[".quloud-part-large"], as: UTF8.self)
            )
            try #require((isHard ? link(victim, part) : symlink(victim, part)) == 0)
            let tree = try FileRestoreTree(root: folder.path, overwrite: false)
            #expect(try await tree.part(of: .of("large")) == nil)
            let file = try await tree.makeFile(.of("large"), size: Self.size, continuing: nil)
            try await file.write([1], from: 0, count: 1, at: 0)
            #expect(try folder.content("victim") == "untouched")
        }
    }

    @Test(.enabled(if: geteuid() == 0, "needs root")) func anotherUsersPartialFileIsNotContinued() async throws {
        try await TestFolder.with { folder in
            try folder.file(".quloud-part-large", "planted", mode: 0o1600)
            let tree = try FileRestoreTree(root: folder.path, overwrite: false)
            try #require(chown(String(decoding: folder[".quloud-part-large"], as: UTF8.self), 1000, 1000) == 0)
            #expect(try await tree.part(of: .of("large")) == nil)
        }
    }

    @Test func whatAnInterruptedRestoreLeftIsRemovedByTheNext() async throws {
        try await TestFolder.with { folder in
            try folder.file(".quloud-part-other", "left", mode: 0o1600)
            try folder.file(".quloud-restore-0123456789abcdef", "left", mode: 0o1600)
            try folder.file(".quloud-mine", "kept")
            // The name alone makes nobody's file a restore's.
            try folder.file(".quloud-part-precious", "kept")
            let tree = try FileRestoreTree(root: folder.path, overwrite: false)
            let kept = try await tree.makeFile(.of("large"), size: Self.size, continuing: nil)
            try await kept.write([1], from: 0, count: 1, at: 0)
            _ = try await tree.finishDirectory(.base, origin: .found, attributes: nil)
            #expect(try folder.names() == [".quloud-mine", ".quloud-part-large", ".quloud-part-precious"])
        }
    }

    // MARK: A file system that knows less

    /// exFAT through FUSE: no links, no rename that spares what is there, no owners and modes, one name for README and readme.
    @Test(.enabled(if: isRoot && access("/usr/sbin/mount.exfat-fuse", X_OK) == 0, "needs root, exfat-fuse, exfatprogs"))
    func whatExFATCannotKeepIsSaid() async throws {
        try await TestFolder.with { folder in
            try folder.folder("disk")
            let disk = String(decoding: folder["disk"], as: UTF8.self)
            let image = String(decoding: folder["image"], as: UTF8.self)
            let made = system(
                """
                truncate -s 32M '\(image)' && mkfs.exfat '\(image)' >/dev/null 2>&1 &&
                loop=$(losetup -f --show '\(image)' 2>/dev/null) && mount.exfat-fuse $loop '\(disk)' >/dev/null 2>&1
                """)
            guard made == 0 else { try Test.cancel("mounting is not permitted") }
            defer { _ = system("umount '\(disk)'; for l in $(losetup -nO NAME -j '\(image)'); do losetup -d $l; done") }
            for overwrite in [false, true] {
                let root = folder["disk"] + Array("/\(overwrite)".utf8)
                let tree = try FileRestoreTree(root: root, overwrite: overwrite)
                let results = await tree.makeFiles([try small("README", "one"), try small("readme", "two")])
                let notes = try results[0].get()
                #expect(notes.contains { $0.contains("mode") }, "\(notes)")
                #expect(throws: TreeError.collides) { try results[1].get() }
                let large = try await tree.makeFile(.of("large"), size: Self.size, continuing: nil)
                try await large.write([1, 2, 3], from: 0, count: 3, at: 0)
                _ = try await large.finish(size: 3, attributes: plainAttributes())
                let copied = try await tree.makeHardLink(.of("same"), to: .of("large"))
                #expect(copied.contains { $0.contains("copy") })
                await #expect(throws: TreeError.self) {
                    try await tree.makeSymlink(.of("link"), target: [65], attributes: plainAttributes())
                }
                await #expect(throws: TreeError.self) {
                    try await tree.makeSpecial(.of("pipe"), .fifo, attributes: plainAttributes())
                }
                await #expect(throws: TreeError.collides) { try await tree.look(at: .of("LARGE")) }
                await #expect(throws: TreeError.collides) { try await tree.makeDirectory(.of("Large")) }
                let found = TestFolder(path: root)
                // FUSE shows a removed file under such a name until its last descriptor is closed, also one that
                // another test's child process has inherited.
                let names = try found.names().filter { !$0.hasPrefix(".fuse_hidden") }
                #expect(names == ["README", "large", "same"], "\(names)")
                #expect(try found.content("README") == "one" && found.content("same") == "\u{1}\u{2}\u{3}")
                let again = await tree.makeFiles([try small("README", "three")])[0]
                if overwrite { _ = try again.get() } else { #expect(throws: TreeError.taken) { try again.get() } }
                #expect(try found.content("README") == (overwrite ? "three" : "one"))
            }
        }
    }
}
