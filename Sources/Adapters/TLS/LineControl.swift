import Glibc
import QuloudCore
import QuloudSystem

/// Has an established connection use an internet line well: in spite of packet loss, and without clogging it.
struct LineControl {
    /// In seconds. Anything nearer is a LAN, where the system's own choice is as good and costs less.
    private static let distant = 0.003
    /// `SO_MAX_PACING_RATE`.
    private static let pacingOption: Int32 = 47

    private let socket: TCPSocket
    private var pace = SendPace()
    private var due = ContinuousClock.now
    /// The kernel's least round trip while that is wrong, and a better one.
    private var correction: (wrong: Double, better: Double)?

    /// - Parameter handshake: the round trip of a punched link's TLS handshake. Where the first packets of both sides have
    ///   crossed, the kernel has measured only a part of the way, and believes that for five minutes.
    init(_ socket: TCPSocket, handshake: Duration? = nil) {
        self.socket = socket
        if let least = sample?.leastRoundTrip, let better = handshake?.inSeconds, better > least + SendPace.target / 2 {
            correction = (least, better)
        }
        guard let sample, sample.leastRoundTrip >= Self.distant else { return }
        // CUBIC takes every lost packet for congestion. `quloud doctor` says so if the kernel refuses.
        setsockopt(socket.number, Int32(IPPROTO_TCP), TCP_CONGESTION, "bbr", 3)
    }

    /// Call it after sending.
    mutating func adjust() {
        guard due <= .now, let sample else { return }
        due = .now + .seconds(max(sample.leastRoundTrip, SendPace.target))
        guard let limit = pace.limit(after: sample) else { return }
        try? socket.setOption(SOL_SOCKET, Self.pacingOption, to: Int32(min(limit, Double(Int32.max))))
    }

    private var sample: SendPace.Sample? {
        // Positions in `struct tcp_info` of linux/tcp.h; glibc's copy ends before the last two.
        var info = [UInt32](repeating: 0, count: 42)
        var size = socklen_t(info.count * 4)
        guard getsockopt(socket.number, Int32(IPPROTO_TCP), TCP_INFO, &info, &size) == 0, size == info.count * 4,
            info[37] != .max
        else { return nil }
        let segmentSize = Int(info[4])
        let segments = Int(info[6]) - Int(info[7])
        var least = Double(info[37]) / 1e6
        if let correction, correction.wrong == least { least = correction.better }
        return SendPace.Sample(
            roundTrip: Double(info[17]) / 1e6, leastRoundTrip: least,
            bytesInFlight: segments * segmentSize, deliveryRate: Double(info[40]) + Double(info[41]) * 0x1p32)
    }
}
