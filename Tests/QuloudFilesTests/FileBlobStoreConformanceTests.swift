import Foundation
import QuloudCore
import QuloudTestKit
import Testing

@testable import QuloudFiles

/// One after the other: each store has 256 directories open.
@Suite(.serialized) struct FileBlobStoreConformanceTests {
    /// Leaves an empty directory, as a volume does that goes; its open directories are dead.
    private static func setAway(_ isAway: Bool, _ path: String) throws {
        let files = FileManager.default
        let aside = path + ".volume"
        if isAway {
            try files.copyItem(atPath: path, toPath: aside)
            try files.removeItem(atPath: path)
            try files.createDirectory(atPath: path, withIntermediateDirectories: false)
        } else {
            #expect(try files.contentsOfDirectory(atPath: path).isEmpty, "something was written in its place")
            try files.removeItem(atPath: path)
            try files.moveItem(atPath: aside, toPath: path)
        }
    }

    @Test(arguments: BlobStoreConformance.allCases)
    func conforms(_ rule: BlobStoreConformance) async throws {
        try await TestFolder.with { folder in
            let open: @Sendable () async throws -> any BlobStore = {
                try await FileBlobStore.open(folder["blobs"])
            }
            let path = String(decoding: folder["blobs"], as: UTF8.self)
            try await rule.check {
                PortUnderTest(try await open(), reopen: open, setAway: { try Self.setAway($0, path) })
            }
        }
    }
}
