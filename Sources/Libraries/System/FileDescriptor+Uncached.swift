import CSystem
import Glibc

extension FileDescriptor {
    /// What `O_DIRECT` wants addresses and lengths to be multiples of, on usual disks: open(2).
    private static let block = 4096
    /// For less it is not worth waiting for the disk.
    private static let uncachedLeast = 64 << 10

    /// Writes `bytes` past the page cache as far as the file system lets it, and may fill their last block with zeros.
    /// For what nobody reads soon: it would only push out what others need. It is no more durable for that.
    package func writeUncached(_ bytes: [UInt8], at offset: Int64 = 0) throws(Errno) {
        let done = bytes.count >= Self.uncachedLeast ? min(try writeBlocks(of: bytes, at: offset), bytes.count) : 0
        try write(bytes, from: done, count: bytes.count - done, at: offset + Int64(done))
    }

    /// `count` bytes as the disk has them, past the page cache as far as the file system lets it; fewer only at the end of the file.
    package func readUncached(at offset: Int64 = 0, count: Int) throws(Errno) -> [UInt8] {
        let start = count >= Self.uncachedLeast ? try readBlocks(at: offset, count: count) : []
        return start.count == count ? start : try read(at: offset, count: count)
    }

    /// None where the file system wants it otherwise.
    private func readBlocks(at offset: Int64, count: Int) throws(Errno) -> [UInt8] {
        try bypassingCache(blocks: (count + Self.block - 1) / Self.block) { (blocks) throws(Errno) in
            let got = try retrying("read") { pread(number, blocks.baseAddress, blocks.count, off_t(offset)) }
            return Array(UnsafeRawBufferPointer(rebasing: blocks.prefix(min(got, count))))
        } ?? []
    }

    /// Returns how many bytes were written: none where the file system wants it otherwise.
    private func writeBlocks(of bytes: [UInt8], at offset: Int64) throws(Errno) -> Int {
        try bypassingCache(blocks: (bytes.count + Self.block - 1) / Self.block) { (blocks) throws(Errno) in
            bytes.withUnsafeBytes { blocks.copyMemory(from: $0) }
            blocks[bytes.count...].initializeMemory(as: UInt8.self, repeating: 0)
            return try retrying("write") { pwrite(number, blocks.baseAddress, blocks.count, off_t(offset)) }
        } ?? 0
    }

    /// Gives `body` memory that the disk can use directly; `nil` where the file system refuses.
    private func bypassingCache<Value>(
        blocks count: Int, _ body: (UnsafeMutableRawBufferPointer) throws(Errno) -> Value
    ) throws(Errno) -> Value? {
        defer { withExtendedLifetime(self) {} }
        guard quloud_bypass_cache(number, 1) == 0 else { return nil }
        defer { _ = quloud_bypass_cache(number, 0) }
        let blocks = UnsafeMutableRawBufferPointer.allocate(byteCount: count * Self.block, alignment: Self.block)
        defer { blocks.deallocate() }
        do throws(Errno) {
            return try body(blocks)
        } catch {
            guard error.code == EINVAL else { throw error }
            return nil
        }
    }
}
