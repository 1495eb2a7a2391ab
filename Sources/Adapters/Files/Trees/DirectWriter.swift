import Glibc
import QuloudSystem
import Synchronization

/// Writes a large file past the page cache, which costs less processor time and leaves the cache to other programs.
///
/// Direct writes must be whole blocks, and each waits for the disk. So consecutive bytes are gathered first, and partial
/// blocks at the ends of a run are written in the ordinary way. Nothing is padded: holes stay holes. All calls block.
final class DirectWriter: Sendable {
    static let capacity = 2 << 20
    private static let block = 4096

    private struct Gathered {
        var buffer = [UInt8](repeating: 0, count: capacity + block)
        /// Where the bytes belong in the file. They begin at a block.
        var offset: Int64 = 0
        var count = 0

        /// The first index in `buffer` whose address is aligned.
        var base: Int { buffer.withUnsafeBytes { -Int(bitPattern: $0.baseAddress) & (block - 1) } }
    }

    private let file: FileDescriptor
    private let gathered = Mutex(Gathered())

    /// - Parameter file: nobody else may use it during a call, since direct I/O is a flag of the descriptor.
    init(_ file: FileDescriptor) { self.file = file }

    /// An error may concern bytes of an earlier call. Those stay gathered, so that no later `flush` succeeds without them.
    func write(_ bytes: [UInt8], from start: Int, count: Int, at offset: Int64) throws(Errno) {
        guard start >= 0, count >= 0, start <= bytes.count - count, offset >= 0, offset <= .max - Int64(count) else {
            throw Errno(EINVAL, "write")
        }
        try gathered.withLock { (gathered) throws(Errno) in
            try add(bytes[start..<start + count], at: offset, to: &gathered)
        }
    }

    /// - Parameter isDirect: false for a caller that cannot wait for the disk.
    func flush(directly isDirect: Bool = true) throws(Errno) {
        try gathered.withLock { (gathered) throws(Errno) in try flush(&gathered, directly: isDirect) }
    }

    private func add(_ bytes: ArraySlice<UInt8>, at offset: Int64, to gathered: inout Gathered) throws(Errno) {
        var rest = bytes
        if offset != gathered.offset + Int64(gathered.count) { try flush(&gathered) }
        if gathered.count == 0 {
            let head = min(rest.count, Int(-offset & Int64(Self.block - 1)))
            try file.write(rest, from: 0, count: head, at: offset)
            rest = rest.dropFirst(head)
            gathered.offset = offset + Int64(head)
        }
        while !rest.isEmpty {
            let part = rest.prefix(Self.capacity - gathered.count)
            let end = gathered.base + gathered.count
            gathered.buffer.withUnsafeMutableBytes { buffer in
                part.withUnsafeBytes { UnsafeMutableRawBufferPointer(rebasing: buffer[end...]).copyMemory(from: $0) }
            }
            gathered.count += part.count
            rest = rest.dropFirst(part.count)
            if gathered.count == Self.capacity { try flush(&gathered) }
        }
    }

    private func flush(_ gathered: inout Gathered, directly isDirect: Bool = true) throws(Errno) {
        let (base, count, offset) = (gathered.base, gathered.count, gathered.offset)
        let direct = isDirect ? count - count % Self.block : 0
        try file.writeUncached(gathered.buffer[base..<base + direct], at: offset)
        try file.write(gathered.buffer, from: base + direct, count: count - direct, at: offset + Int64(direct))
        gathered.offset += Int64(count)
        gathered.count = 0
    }
}
