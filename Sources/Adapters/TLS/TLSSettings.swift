import QuloudCore

/// The constants of the carrier. Only tests change them.
struct TLSSettings: Sendable {
    /// For ALPN.
    var protocolName = "quloud-link/1"
    /// For connecting and the handshake together.
    var dialTimeout: Duration = .seconds(10)
    /// The same for a simultaneous open, which is tried again after each refusal.
    var punchTimeout: Duration = .seconds(5)
    var punchTries = 100
    var punchPause: Duration = .milliseconds(10)
    var lookupTimeout: Duration = .seconds(10)
    /// How long sent bytes may wait for the peer's machine before the kernel ends the link.
    var acknowledgementTimeout: Duration = .seconds(30)
    /// How long a link's further connections stay without a stripe.
    var strandIdleTimeout: Duration = .seconds(30)
    /// How long an incoming connection may stay unverified.
    var handshakeTimeout: Duration = .seconds(10)
    /// What a peer may send before it is verified. A node sends less than 1 KiB.
    var handshakeBytesMax = 8 << 10
    var unverifiedMax = 64
    var unverifiedPerSourceMax = 8
    /// AES-GCM is safe for 2^24.5 records under one key (RFC 8446, 5.5), and OpenSSL 3.0 does not count them.
    var recordsPerKey = 1 << 20

    /// Whether a client's first bytes are a TLS handshake that asks for a link.
    func asksForLink(_ bytes: [UInt8]) -> Bool {
        let handshake: UInt8 = 22
        let protocolEntry = [UInt8(clamping: protocolName.utf8.count)] + protocolName.utf8
        return bytes.first == handshake && bytes.firstRange(of: protocolEntry) != nil
    }

    /// The connection that has to make room for a new one, if any. The oldest goes, because a member needs only two
    /// round trips: turning the new one away would let idle strangers keep members out.
    /// - Parameter unverified: where the unverified connections come from, oldest first.
    func evicted(from unverified: [IPAddress], by newcomer: IPAddress) -> Int? {
        // One household has a whole IPv6 /64.
        let neighbours = unverified.indices.filter { unverified[$0].bytes.prefix(8) == newcomer.bytes.prefix(8) }
        if neighbours.count >= unverifiedPerSourceMax { return neighbours.first }
        return unverified.count >= unverifiedMax ? unverified.indices.first : nil
    }
}
