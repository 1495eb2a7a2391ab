import Glibc

/// The socket options that every kind of connection needs on the internet.
package enum TCPTuning {
    /// Keeps packets within 1,280 bytes. Some paths drop larger ones without saying so, and then a connection opens but
    /// carries no data. The size that one side announces binds both directions.
    private static let segmentMax: Int32 = 1220
    /// In seconds. Anything nearer is a LAN, where the system's congestion control does as well as BBR.
    package static let distantRoundTrip = 0.003

    /// Call it before a connection is made or accepted.
    package static func limitSegments(of socket: Int32) throws(Errno) {
        try set(socket, Int32(IPPROTO_TCP), TCP_MAXSEG, to: segmentMax)
    }

    /// Probes keep a router's mapping of an idle connection, which some forget after 30 s, and find a peer that has gone.
    package static func keepAlive(_ socket: Int32) throws(Errno) {
        try set(socket, SOL_SOCKET, SO_KEEPALIVE, to: 1)
        try set(socket, Int32(IPPROTO_TCP), TCP_KEEPIDLE, to: 20)
        try set(socket, Int32(IPPROTO_TCP), TCP_KEEPINTVL, to: 2)
    }

    /// Beyond the LAN, asks for BBR, which does not take every lost packet for congestion. `quloud doctor` says if the
    /// kernel lacks it.
    /// - Parameter isDistant: the caller knows that without the kernel's round trip.
    package static func prepareForLoss(_ socket: Int32, isDistant: Bool = false) {
        guard isDistant || TCPReading(of: socket).leastRoundTrip >= distantRoundTrip else { return }
        setsockopt(socket, Int32(IPPROTO_TCP), TCP_CONGESTION, "bbr", 3)
    }

    package static func usesBBR(_ socket: Int32) -> Bool {
        var name = [UInt8](repeating: 0, count: 16)
        var size = socklen_t(name.count)
        return getsockopt(socket, Int32(IPPROTO_TCP), TCP_CONGESTION, &name, &size) == 0
            && name.starts(with: "bbr".utf8)
    }

    /// A value for libcurl's `CURLOPT_SOCKOPTFUNCTION`, which sets small segments and keepalives.
    package static var curlCallback: UnsafeMutableRawPointer {
        let callback: @convention(c) (UnsafeMutableRawPointer?, Int32, UInt32) -> Int32 = { _, socket, _ in
            TCPTuning.prepareForCurl(socket)
        }
        return unsafeBitCast(callback, to: UnsafeMutableRawPointer.self)
    }

    /// Returns what `CURLOPT_SOCKOPTFUNCTION` has to return.
    package static func prepareForCurl(_ socket: Int32) -> Int32 {
        do {
            try limitSegments(of: socket)
            try keepAlive(socket)
            return 0
        } catch { return 1 }
    }

    package static func set(_ socket: Int32, _ level: Int32, _ option: Int32, to value: Int32) throws(Errno) {
        var value = value
        guard setsockopt(socket, level, option, &value, socklen_t(MemoryLayout<Int32>.size)) == 0 else {
            throw Errno(errno, "set socket option \(option)")
        }
    }
}
