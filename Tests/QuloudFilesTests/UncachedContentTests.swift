import CSystem
import Glibc
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

@Suite struct UncachedContentTests {
    /// Around where it begins to pass the cache, and with and without a rest behind the last block.
    private static let sizes = [0, 1, 65_535, 65_536, 65_537, 700_001, 1 << 20]
    private let folder: QuloudTestKit.TestFolder

    init() throws { folder = try QuloudTestKit.TestFolder() }

    /// Both calls fall back to cached I/O, which returns the same bytes: only the page cache shows which way they took.
    @Test(arguments: sizes.filter { $0 >= 65_536 }) func everyByteIsThere(size: Int) throws {
        guard try hasDirectIO() else { try Test.cancel("the temporary folder's file system has no direct I/O") }
        let (file, bytes) = (try create("file"), pattern(size))
        try file.writeUncached(bytes[...])
        #expect(try !isFirstPageCached(file), "after writing")
        #expect(try file.readUncached(count: size) == bytes)
        #expect(try !isFirstPageCached(file), "after reading")
        #expect(try file.read(at: 0, count: size) == bytes)
        #expect(try isFirstPageCached(file), "after an ordinary read")
    }

    @Test(arguments: sizes) func readsOfAnyLengthAreExact(size: Int) throws {
        let (file, bytes) = (try create("file"), pattern(size))
        try file.write(bytes, from: 0, count: size, at: 0)
        for count in [size, size + 1, size / 2] {
            #expect(try file.readUncached(count: count) == Array(bytes.prefix(count)))
        }
        #expect(try file.read(at: 0, count: size + 1) == bytes)
    }

    @Test(arguments: sizes) func aWriteAtAnOffsetFillsNoMoreThanItsLastBlock(size: Int) throws {
        let (file, bytes) = (try create("file"), pattern(size))
        try file.writeUncached(bytes[...], at: 8_192)
        #expect(try file.readUncached(at: 8_192, count: size) == bytes)
        let rest = try file.read(at: Int64(8_192 + size), count: 8_192)
        #expect(rest.count < 4_096 && rest.allSatisfy { $0 == 0 })
    }

    @Test(arguments: sizes) func bytesAtAnAlignedAddressAreWrittenAlike(size: Int) throws {
        let (file, memory) = (try create("file"), pattern(size + 4_096))
        let start = memory.withUnsafeBytes { -Int(bitPattern: $0.baseAddress) & 4_095 }
        try file.writeUncached(memory[start..<start + size], at: 8_192)
        #expect(try file.read(at: 8_192, count: size) == Array(memory[start..<start + size]))
        #expect(try file.read(at: Int64(8_192 + size), count: 8_192).allSatisfy { $0 == 0 })
    }

    private func pattern(_ size: Int) -> [UInt8] { (0..<size).map { UInt8($0 % 251) } }

    private func create(_ name: String) throws -> FileDescriptor {
        try FileDescriptor.open(Array((folder.path + "/" + name).utf8), O_RDWR | O_CREAT, mode: 0o600)
    }

    /// Asks the kernel, not the code under test. tmpfs accepts the flag and caches anyway.
    private func hasDirectIO() throws -> Bool {
        let file = try create("probe")
        let block = UnsafeMutableRawBufferPointer.allocate(byteCount: 65_536, alignment: 65_536)
        defer { block.deallocate() }
        block.initializeMemory(as: UInt8.self, repeating: 1)
        guard quloud_bypass_cache(file.number, 1) == 0,
            pwrite(file.number, block.baseAddress, block.count, 0) == block.count
        else { return false }
        return try !isFirstPageCached(file)
    }

    private func isFirstPageCached(_ file: FileDescriptor) throws -> Bool {
        defer { withExtendedLifetime(file) {} }
        let page = mmap(nil, 1, PROT_READ, MAP_SHARED, file.number, 0)
        guard page != MAP_FAILED else { throw Errno(errno, "mmap") }
        defer { munmap(page, 1) }
        var residency: UInt8 = 0
        guard mincore(page, 1, &residency) == 0 else { throw Errno(errno, "mincore") }
        return residency & 1 == 1
    }
}
