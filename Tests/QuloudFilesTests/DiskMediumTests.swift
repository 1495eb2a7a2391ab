import Glibc
import QuloudCore
import QuloudFiles
import QuloudTestKit
import Testing

@Suite struct DiskMediumTests {
    private func withStore(_ body: (String, DiskMedium) async throws -> Void) async throws {
        try await withTemporaryFolder { folder in
            mkdir(folder + "/usb", 0o700)
            let medium = DiskMedium(folder + "/usb")
            #expect(try await medium.identity() == nil)
            try await medium.create(.numbered(1), keyFile: [1])
            #expect(try await medium.identity() == .numbered(1))
            try await body(folder, medium)
        }
    }

    private func write(to medium: DiskMedium) async throws {
        let batch = medium.blobs.batch(into: .numbered(5), isNew: true)
        try await batch.write([1, 2, 3], at: 0)
        try await batch.commit()
    }

    @Test(arguments: [false, true]) func nothingIsWrittenToWhatTakesTheDisksPlace(isOtherStore: Bool) async throws {
        try await withStore { folder, medium in
            try await write(to: medium)
            #expect(!medium.rest() && medium.rest())
            #expect(rename(folder + "/usb", folder + "/away") == 0 && mkdir(folder + "/usb", 0o700) == 0)
            if isOtherStore { try await DiskMedium(folder + "/usb").create(.numbered(2), keyFile: [2]) }
            #expect(try await medium.identity() == nil)
            let calls: [() async throws -> Void] = [
                { try await write(to: medium) }, { try await medium.write([9], as: "key") },
                { try await medium.write([9], as: "heads/a") }, { _ = try await medium.names(in: "heads") },
                { _ = try await medium.blobs.size(of: .numbered(5)) }, { try await medium.remove("key") },
            ]
            for call in calls {
                let error = await #expect(throws: BlobStoreError.self) { try await call() }
                #expect(error?.kind == .absent)
            }
            #expect(
                try await DiskMedium(folder + "/usb").names(in: ".").sorted()
                    == (isOtherStore ? ["format", "format.copy", "key"] : []))
        }
    }

    @Test func foldersThatANASAddsAreIgnored() async throws {
        try await withTemporaryFolder { folder in
            let store = "\(folder)/\(DiskMedium.folderName)"
            for path in ["", "/@eaDir", "/#recycle"] { #expect(mkdir(store + path, 0o700) == 0) }
            let medium = DiskMedium(folder)
            try await medium.requireEmpty()
            try await medium.create(.numbered(1), keyFile: [1])
            #expect(try await medium.identity() == .numbered(1))
            try await medium.write([9], as: "heads/1")
            let added = ["/tmp", "/tmp/@eaDir", "/tmp/unheard-of", "/00", "/00/@eaDir", "/heads/@eaDir"]
            for path in added { #expect(mkdir(store + path, 0o700) == 0) }
            try await write(to: medium)
            #expect(try await medium.blobs.packs(after: nil, limit: 9) == [.numbered(5)])
            #expect(try await medium.names(in: "heads") == ["1"])
            for path in added { #expect(access(store + path, F_OK) == 0) }
        }
    }

    @Test func anUndoneCreationLeavesWhatWasThereBefore() async throws {
        try await withTemporaryFolder { folder in
            let store = "\(folder)/\(DiskMedium.folderName)"
            let medium = DiskMedium(folder)
            try await medium.create(.numbered(1), keyFile: [1])
            await medium.undoCreation()
            #expect(access(store, F_OK) != 0)
            for path in ["", "/#recycle", "/#recycle/letters"] { #expect(mkdir(store + path, 0o700) == 0) }
            try await medium.create(.numbered(1), keyFile: [1])
            await medium.undoCreation()
            #expect(access(store + "/#recycle/letters", F_OK) == 0)
            #expect(try await medium.names(in: ".").isEmpty)
        }
    }

    @Test func readingWritesNothingEvenIfEmptyFoldersAreMissing() async throws {
        try await withStore { (_, medium) throws in
            #expect(try await medium.blobs.packs(after: nil, limit: 9).isEmpty)
            #expect(try await medium.blobs.size(of: .numbered(5)) == nil)
            #expect(try await medium.names(in: ".").sorted() == ["format", "format.copy", "key"])
        }
    }
}
