import Glibc

/// Bytes through a FIFO, in pieces that each say how long they are, so that whoever reads can tell the end from a break.
///
/// First one byte that says that somebody writes; then pieces, each behind its length in four bytes, the most significant first; then a
/// length of 0.
package enum Pipe {
    package static let pieceMax = 1 << 20
    private static let greeting: UInt8 = 1

    /// Writes what comes from `input` until that ends.
    /// - Parameter isComplete: is asked at the end of the input. If it says no, the reader sees a break.
    package static func send(
        _ input: FileDescriptor, through output: FileDescriptor, isComplete: () -> Bool = { true }
    ) throws(Errno) {
        try output.writeNext([greeting])
        while true {
            let piece = try input.readSome(pieceMax)
            if piece.isEmpty, !isComplete() { return }
            let length = UInt32(piece.count).bigEndian
            try output.writeNext(withUnsafeBytes(of: length) { Array($0) } + piece)
            if piece.isEmpty { return }
        }
    }

    /// The reading end of the FIFO at `path`. Throws `ETIMEDOUT` when nobody begins to write within half a minute.
    package static func open(_ path: [UInt8]) throws(Errno) -> Reader {
        // Waiting for a writer that is gone would never end.
        let descriptor = try FileDescriptor.open(path, O_RDONLY | O_NONBLOCK)
        defer { withExtendedLifetime(descriptor) {} }
        var wanted = pollfd(fd: descriptor.number, events: Int16(POLLIN), revents: 0)
        let ready = try retrying("wait for input") { Int(poll(&wanted, 1, 30_000)) }
        guard ready > 0 else { throw Errno(ETIMEDOUT, "read") }
        try retrying("prepare") { Int(fcntl(descriptor.number, F_SETFL, 0)) }
        guard try descriptor.readNext(1) == [greeting] else { throw Errno(EPROTO, "read") }
        return Reader(descriptor)
    }

    package struct Reader: Sendable {
        private let descriptor: FileDescriptor
        /// Bytes of the piece that are still to come.
        private var rest = 0
        private var hasEnded = false

        fileprivate init(_ descriptor: FileDescriptor) { self.descriptor = descriptor }

        /// Fewer than `count` only at the end. Throws `EPIPE` when the writer broke off.
        package mutating func read(_ count: Int) throws(Errno) -> [UInt8] {
            var bytes: [UInt8] = []
            while !hasEnded, bytes.count < count {
                if rest == 0 {
                    rest = try take(4).reduce(0) { $0 << 8 | Int($1) }
                    hasEnded = rest == 0
                } else {
                    let piece = try take(min(rest, count - bytes.count))
                    rest -= piece.count
                    bytes += piece
                }
            }
            return bytes
        }

        private func take(_ count: Int) throws(Errno) -> [UInt8] {
            let bytes = try descriptor.readNext(count)
            guard bytes.count == count else { throw Errno(EPIPE, "read") }
            return bytes
        }
    }
}

extension FileDescriptor {
    /// What is there already, `count` bytes at most; none at the end.
    package func readSome(_ count: Int) throws(Errno) -> [UInt8] {
        var failure: Errno?
        let bytes = [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
            do throws(Errno) {
                filled = try retrying("read") { Glibc.read(number, buffer.baseAddress, count) }
            } catch {
                failure = error
            }
        }
        if let failure { throw failure }
        return bytes
    }

    /// The next bytes of a pipe; fewer only when it ends.
    package func readNext(_ count: Int) throws(Errno) -> [UInt8] {
        var bytes: [UInt8] = []
        while bytes.count < count {
            let more = try readSome(count - bytes.count)
            if more.isEmpty { break }
            bytes += more
        }
        return bytes
    }

    package func writeNext(_ bytes: [UInt8]) throws(Errno) {
        var start = 0
        while start < bytes.count {
            let written = try retrying("write") {
                bytes[start...].withUnsafeBytes { Glibc.write(number, $0.baseAddress, $0.count) }
            }
            start += written
        }
    }
}
