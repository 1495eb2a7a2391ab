import Glibc

/// Splits what comes over a socket into lines.
package struct LineReader {
    private let socket: Int32
    private let sizeMax: Int
    private var pending: [UInt8] = []
    /// How much of it has no end of a line.
    private var searched = 0
    /// The other side closed without reading all that was sent to it. Only then does Linux reset a Unix socket.
    package private(set) var wasReset = false

    package init(_ socket: Int32, sizeMax: Int) {
        self.socket = socket
        self.sizeMax = sizeMax
    }

    /// The next line without its end; nil when the other side is gone, too slow or too long-winded. Blocks.
    package mutating func next() -> [UInt8]? {
        while true {
            if let end = pending[searched...].firstIndex(of: UInt8(ascii: "\n")) {
                defer { pending.removeFirst(end + 1) }
                searched = 0
                return Array(pending[..<end])
            }
            searched = pending.count
            guard pending.count <= sizeMax else { return nil }
            var buffer = [UInt8](repeating: 0, count: 64 << 10)
            let count = recv(socket, &buffer, buffer.count, 0)
            if count < 0, errno == EINTR { continue }
            wasReset = count < 0 && errno == ECONNRESET
            guard count > 0 else { return nil }
            pending += buffer[..<count]
        }
    }

    /// The next `count` bytes, whatever they are; nil when the other side is gone before their end. Blocks.
    package mutating func next(count: Int) -> [UInt8]? {
        var filled = min(pending.count, count)
        var bytes = Array(pending[..<filled]) + [UInt8](repeating: 0, count: count - filled)
        pending = Array(pending[filled...])
        searched = 0
        while filled < count {
            let received = bytes.withUnsafeMutableBytes {
                recv(socket, $0.baseAddress?.advanced(by: filled), count - filled, 0)
            }
            if received < 0, errno == EINTR { continue }
            guard received > 0 else { return nil }
            filled += received
        }
        return bytes
    }
}
