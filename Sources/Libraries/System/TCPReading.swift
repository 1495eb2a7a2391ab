import Glibc

/// The kernel's figures for the sending side of a TCP connection. Those that it does not report are zero.
package struct TCPReading: Sendable {
    /// Smoothed, in seconds.
    package let roundTrip: Double
    /// Of the last few minutes.
    package let leastRoundTrip: Double
    package let bytesAcknowledged: UInt64
    /// Bytes that have arrived behind a lost packet.
    package let bytesAhead: Int
    /// Bytes that have not arrived, sent or not. A short segment counts as a full one.
    package let bytesOutstanding: Int
    package let bytesUnsent: Int
    package let retransmissions: Int

    package init(of socket: Int32) {
        // Positions in `struct tcp_info` of linux/tcp.h; glibc's copy ends before the byte counts.
        var info = [UInt32](repeating: 0, count: 38)
        var size = socklen_t(info.count * MemoryLayout<UInt32>.size)
        getsockopt(socket, Int32(IPPROTO_TCP), TCP_INFO, &info, &size)
        let segmentSize = Int(info[4])
        roundTrip = Double(info[17]) / 1e6
        leastRoundTrip = Double(info[37]) / 1e6
        bytesAcknowledged = info.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: 120, as: UInt64.self) }
        bytesAhead = Int(info[7]) * segmentSize
        bytesUnsent = Int(info[36])
        bytesOutstanding = bytesUnsent + Int(info[6]) * segmentSize - bytesAhead
        retransmissions = Int(info[25])
    }
}
