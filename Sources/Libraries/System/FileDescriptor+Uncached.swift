import CSystem
import Glibc

extension FileDescriptor {
    /// What `O_DIRECT` wants addresses and lengths to be multiples of, on usual disks: open(2).
    private static let block = 4096
    /// For less it is not worth waiting for the disk.
    private static let uncachedLeast = 64 << 10

    /// Writes `bytes` past the page cache as far as the file system lets it, and may fill their last block with zeros.
    /// For what nobody reads soon: it would only push out what others need. It is no more durable for that.
    package func writeUncached(_ bytes: ArraySlice<UInt8>, at offset: Int64 = 0) throws(Errno) {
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
        let blocks = Self.blocks(for: count)
        defer { blocks.deallocate() }
        let got = try bypassingCache { () throws(Errno) in
            try retrying("read") { pread(number, blocks.baseAddress, blocks.count, off_t(offset)) }
        }
        return Array(UnsafeRawBufferPointer(rebasing: blocks.prefix(min(got, count))))
    }

    /// Returns how many bytes were written: none where the file system wants it otherwise.
    private func writeBlocks(of bytes: ArraySlice<UInt8>, at offset: Int64) throws(Errno) -> Int {
        try bytes.withUnsafeBufferPointer { (given) throws(Errno) in
            // Whole blocks at an aligned address go to the disk from where they are, and the rest from a copy.
            let isAligned = Int(bitPattern: given.baseAddress) % Self.block == 0
            let inPlace = isAligned ? given.count / Self.block * Self.block : 0
            let rest = Self.blocks(for: given.count - inPlace)
            defer { rest.deallocate() }
            rest.copyMemory(from: UnsafeRawBufferPointer(rebasing: UnsafeRawBufferPointer(given)[inPlace...]))
            rest[(given.count - inPlace)...].initializeMemory(as: UInt8.self, repeating: 0)
            let parts = [
                iovec(iov_base: UnsafeMutableRawPointer(mutating: given.baseAddress), iov_len: inPlace),
                iovec(iov_base: rest.baseAddress, iov_len: rest.count),
            ].filter { $0.iov_len > 0 }
            return try bypassingCache { () throws(Errno) in
                try retrying("write") { pwritev(number, parts, Int32(parts.count), off_t(offset)) }
            }
        }
    }

    /// Memory that the disk can use directly.
    private static func blocks(for count: Int) -> UnsafeMutableRawBufferPointer {
        .allocate(byteCount: (count + block - 1) / block * block, alignment: block)
    }

    /// Returns the bytes that `transfer` has moved; 0 where the file system refuses.
    private func bypassingCache(_ transfer: () throws(Errno) -> Int) throws(Errno) -> Int {
        defer { withExtendedLifetime(self) {} }
        guard quloud_bypass_cache(number, 1) == 0 else { return 0 }
        defer { _ = quloud_bypass_cache(number, 0) }
        do throws(Errno) {
            return try transfer()
        } catch {
            guard error.code == EINVAL else { throw error }
            return 0
        }
    }
}
