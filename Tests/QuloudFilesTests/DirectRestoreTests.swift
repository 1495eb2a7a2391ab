import Glibc
import QuloudCore
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudFiles

/// Large files are restored past the page cache, and come out the same.
@Suite struct DirectRestoreTests {
    private static let size = Int(FileRestoreFile.partSizeMin) + 1234
    private static let content = Array(
        [[UInt8]](repeating: Array(1...251), count: size / 251 + 1).joined().prefix(size))

    private func write(_ ranges: [Range<Int>], to file: any RestoreFile) async throws {
        for range in ranges {
            try await file.write(Self.content, from: range.lowerBound, count: range.count, at: Int64(range.lowerBound))
        }
    }

    /// Of the size of chunks, which is no multiple of a block.
    private static func segments(_ range: Range<Int>) -> [Range<Int>] {
        stride(from: range.lowerBound, to: range.upperBound, by: 700_001).map {
            $0..<min($0 + 700_001, range.upperBound)
        }
    }

    private func read(_ path: SystemPath) throws -> [UInt8] {
        try FileDescriptor.open(path, O_RDONLY).read(at: 0, count: Self.size + 1)
    }

    @Test(arguments: [
        segments(0..<size),
        segments(5..<3_000_000) + segments(5_000_001..<7_000_003),
        [0..<1, 1..<4095, 4095..<4097, 9000..<9001, 9001..<9002, 9002..<200_000, 200_000..<200_000, size - 1..<size],
        [4_000_000..<size, 0..<DirectWriter.capacity, DirectWriter.capacity..<4_000_000],
    ])
    func everyByteAndEveryHoleIsInItsPlace(ranges: [Range<Int>]) async throws {
        try await TestFolder.with { folder in
            let tree = try FileRestoreTree(root: folder.path, overwrite: false)
            let file = try await tree.makeFile(.of("file"), size: Int64(Self.size), continuing: nil)
            try await write(ranges, to: file)
            _ = try await file.finish(size: Int64(Self.size), attributes: plainAttributes())
            var expected = [UInt8](repeating: 0, count: Self.size)
            for range in ranges { expected.replaceSubrange(range, with: Self.content[range]) }
            let isSame = try read(folder["file"]) == expected
            #expect(isSame)
        }
    }

    @Test func onlyTheLastBlockIsCachedAndAHoleTakesNoSpace() async throws {
        try await TestFolder.with { folder in
            guard try FileSystemKind.detect(at: folder.path).bypassesCacheWell else {
                try Test.cancel("the temporary folder's file system is not written directly")
            }
            let tree = try FileRestoreTree(root: folder.path, overwrite: false)
            let file = try await tree.makeFile(.of("file"), size: Int64(Self.size), continuing: nil)
            try await write(Self.segments(4 << 20..<Self.size), to: file)
            _ = try await file.finish(size: Int64(Self.size), attributes: plainAttributes())
            let restored = try FileDescriptor.open(folder["file"], O_RDONLY)
            #expect(try cachedPages(of: restored, in: 4 << 20..<8 << 20) == 0)
            var status = stat()
            #expect(withExtendedLifetime(restored) { fstat(restored.number, &status) } == 0)
            #expect(status.st_blocks * 512 < 5 << 20)
        }
    }

    @Test func anInterruptedFileKeepsWhatWasGatheredAndIsResumed() async throws {
        try await TestFolder.with { folder in
            let tree = try FileRestoreTree(root: folder.path, overwrite: false)
            func interrupted() async throws {
                let file = try await tree.makeFile(.of("file"), size: Int64(Self.size), continuing: nil)
                try await write(Self.segments(0..<3_000_001), to: file)
            }
            try await interrupted()
            // The pool's thread may hold the file for a moment longer.
            var found = try await tree.part(of: .of("file"))
            while found == nil {
                try await Task.sleep(for: .milliseconds(1))
                found = try await tree.part(of: .of("file"))
            }
            #expect(found?.stamp.size == 3_000_001)
            let file = try await tree.makeFile(.of("file"), size: Int64(Self.size), continuing: found)
            try await write(Self.segments(3_000_001..<Self.size), to: file)
            _ = try await file.finish(size: Int64(Self.size), attributes: plainAttributes())
            let isSame = try read(folder["file"]) == Self.content
            #expect(isSame)
        }
    }

    @Test func bytesThatCouldNotBeWrittenFailEveryFlush() async throws {
        try await TestFolder.with { folder in
            try folder.file("file")
            let writer = DirectWriter(try FileDescriptor.open(folder["file"], O_RDONLY))
            try writer.write(Self.content, from: 0, count: 100_000, at: 0)
            for _ in 0..<2 { #expect(throws: Errno.self) { try writer.flush() } }
        }
    }

    private func cachedPages(of file: FileDescriptor, in range: Range<Int>) throws -> Int {
        defer { withExtendedLifetime(file) {} }
        let pages = mmap(nil, range.count, PROT_READ, MAP_SHARED, file.number, range.lowerBound)
        guard pages != MAP_FAILED else { throw Errno(errno, "mmap") }
        defer { munmap(pages, range.count) }
        var residency = [UInt8](repeating: 0, count: range.count / 4096)
        guard mincore(pages, range.count, &residency) == 0 else { throw Errno(errno, "mincore") }
        return residency.count { $0 & 1 == 1 }
    }
}
