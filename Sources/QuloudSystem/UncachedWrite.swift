import CSystem
import Glibc

extension FileDescriptor {
    /// What `O_DIRECT` wants addresses and lengths to be multiples of, on usual disks: open(2).
    private static let block = 4096
    /// For less it is not worth waiting for the disk.
    private static let uncachedLeast = 64 << 10

    /// Writes all of `bytes` at the file's start, past the page cache as far as the file system lets it. For what nobody reads soon: it
    /// would only push out what others need. It is no more durable for that.
    package func writeUncached(_ bytes: [UInt8]) throws(Errno) {
        let done = bytes.count >= Self.uncachedLeast ? try writeBlocks(of: bytes) : 0
        try write(bytes, from: done, count: bytes.count - done, at: Int64(done))
    }

    /// Returns how many bytes were written: none where the file system wants it otherwise.
    private func writeBlocks(of bytes: [UInt8]) throws(Errno) -> Int {
        defer { withExtendedLifetime(self) {} }
        guard quloud_bypass_cache(number, 1) == 0 else { return 0 }
        defer { _ = quloud_bypass_cache(number, 0) }
        let blocks = UnsafeMutableRawBufferPointer.allocate(
            byteCount: bytes.count / Self.block * Self.block, alignment: Self.block)
        defer { blocks.deallocate() }
        bytes.withUnsafeBytes { blocks.copyMemory(from: .init(rebasing: $0.prefix(blocks.count))) }
        do throws(Errno) {
            return try retrying("write") { pwrite(number, blocks.baseAddress, blocks.count, 0) }
        } catch {
            guard error.code == EINVAL else { throw error }
            return 0
        }
    }
}
