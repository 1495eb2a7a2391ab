import Testing

@testable import QuloudArchive

@Suite struct ArchiveEndTests {
    @Test func aBrokenTarEndsWithAHeaderThatLacksItsContent() async throws {
        var written: [UInt8] = []
        await (try FolderArchive(.tar, named: [])).breakOff { written += $0 }
        try #require(written.count == 512)
        #expect(written.starts(with: "quloud-archive-is-incomplete\0".utf8))
        // The size, in octal.
        #expect(written[124...].starts(with: "00000000001".utf8))
    }
}
