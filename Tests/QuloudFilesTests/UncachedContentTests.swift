import Glibc
import QuloudSystem
import QuloudTestKit
import Testing

@Suite struct UncachedContentTests {
    /// Around where it begins to pass the cache, and with and without a rest behind the last block.
    @Test(arguments: [0, 1, 65_535, 65_536, 65_537, 700_001, 1 << 20]) func everyByteIsThere(size: Int) throws {
        let folder = try QuloudTestKit.TestFolder()
        defer { withExtendedLifetime(folder) {} }
        let bytes = (0..<size).map { UInt8($0 % 251) }
        let file = try FileDescriptor.open(Array((folder.path + "/file").utf8), O_RDWR | O_CREAT, mode: 0o600)
        try file.writeUncached(bytes)
        for count in [size, size + 1, size / 2] {
            #expect(try file.readUncached(count: count) == Array(bytes.prefix(count)))
        }
        #expect(try file.read(at: 0, count: size + 1) == bytes)
    }
}
