import QuloudCore
import QuloudSystem

/// The connections of a link. With more than one, fragments travel as numbered stripes on whichever has room.
final class StrandBundle {
    let first: Strand
    private(set) var all: [Strand]
    /// It stays on when the further connections have gone, so that no fragment can overtake a stripe.
    private(set) var isStriping = false
    private var nextOut: UInt64 = 0
    private var nextIn: UInt64 = 0
    private var reader = FrameReader()
    private var usedAt = ContinuousClock.now
    /// Of the connections that have gone.
    private var past = LinePace.Reading()

    init(_ stream: TLSStream) {
        first = Strand(stream)
        all = [first]
    }

    /// When the further connections are to end, since each costs keepalives.
    var idleDeadline: ContinuousClock.Instant? {
        all.dropFirst().allSatisfy { $0.hasLeft } ? nil : usedAt + first.stream.context.settings.strandIdleTimeout
    }

    var reading: LinePace.Reading {
        var sum = past
        var busyRoundTrip = Double.infinity
        for strand in all {
            let (kernel, inFlight) = strand.stream.socket.sending
            sum.inFlight += inFlight
            sum.delivered += Double(kernel.bytesAcknowledged) + Double(kernel.bytesAhead)
            sum.retransmissions += kernel.retransmissions
            if strand === first { sum.roundTrip = kernel.roundTrip }
            // That of an idle connection is stale, and that of a new one may be too short.
            if inFlight > 0, kernel.bytesAcknowledged > 65_536 { busyRoundTrip = min(busyRoundTrip, kernel.roundTrip) }
        }
        if busyRoundTrip.isFinite { sum.roundTrip = busyRoundTrip }
        return sum
    }

    /// The first stripe follows the last plain fragment on the first connection.
    func mayCarry(_ strand: Strand) -> Bool { nextOut == 0 ? strand === first : !strand.hasLeft }

    func add(_ strand: Strand) {
        all.append(strand)
        isStriping = true
        usedAt = .now
        // All later stripes wait for one that lies in a slow connection's buffer.
        for one in [first, strand] { one.stream.socket.keepLittleUnsent() }
    }

    /// Closes the connections that both sides have left, and returns their sockets.
    func removeEnded() -> [TCPSocket] {
        let ended = all.filter { $0.isOver }.map { $0.stream.socket }
        all.removeAll { $0.isOver }
        for socket in ended {
            let kernel = socket.sending.kernel
            past.delivered += Double(kernel.bytesAcknowledged)
            past.retransmissions += kernel.retransmissions
            socket.close()
        }
        return ended
    }

    func stripe(_ fragment: [UInt8], onto strand: Strand) throws(LinkError) {
        for start in stride(from: 0, to: fragment.count, by: CarrierMessage.stripeMax) {
            let bytes = Array(fragment[start...].prefix(CarrierMessage.stripeMax))
            try strand.stream.encrypt(CarrierMessage.stripe(nextOut, bytes).encoded)
            nextOut += 1
        }
        usedAt = .now
    }

    /// The frames that the next stripe completes; nil if that has not arrived.
    func nextFrames() throws(LinkError) -> [FrameReader.Arrival]? {
        for strand in all {
            guard let bytes = strand.take(stripe: nextIn) else { continue }
            nextIn += 1
            usedAt = .now
            return try reader.take(bytes[...], from: first.stream.remote, began: FrameReader.now)
        }
        return nil
    }
}
