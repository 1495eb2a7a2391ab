/// Measures the line to one peer, and says how much may be sent. Times are seconds on `LinePace.now`.
package struct LinePace: Sendable {
    /// What the kernel says about all connections to the peer.
    package struct Reading: Sendable {
        package var inFlight = 0
        package var delivered = 0.0
        package var retransmissions = 0
        /// The shortest, since a connection that loses packets overstates it.
        package var roundTrip: Double

        package init(roundTrip: Double = .infinity) { self.roundTrip = roundTrip }
    }

    private static let markEvery = 0.02
    /// All senders of a process pause together, so that they see the line without their own queue now and then.
    private static let drain = (every: 30.0, lasts: 0.15)
    /// Where the first packets of both sides have crossed, the kernel's first round trips are too short.
    private static let settledAfter = 65_536.0
    /// Bytes a second.
    private static let slowest = 16_384.0
    private static let origin = ContinuousClock.now

    package static var now: Double { origin.duration(to: .now) / .seconds(1) }

    private let openedAt: Double
    private var gauge = QueueGauge()
    private var window = SendWindow()
    private var markedAt = -Double.infinity
    private var drainedAt = -Double.infinity
    /// The peer understands carrier frames, which release 0.3 skips.
    package private(set) var hasEcho = false
    package private(set) var isQueueing = false

    package init(at now: Double) { openedAt = now }

    package var isDistant: Bool { gauge.baseRoundTrip >= TCPTuning.distantRoundTrip }

    /// Bytes of large frames that may leave now.
    package mutating func room(_ reading: Reading, at now: Double) -> Int {
        note(reading, isInPackets: false, at: now)
        return Self.isDraining(at: now) ? 0 : window.room(inFlight: reading.inFlight)
    }

    /// Bytes per second that keep the same window, for connections whose writes cannot be held back.
    /// - Parameter leastRoundTrip: the kernel's, which stands in for marks.
    package mutating func rate(_ reading: Reading, leastRoundTrip: Double, at now: Double) -> Double {
        gauge.note(roundTrip: leastRoundTrip)
        // To a near peer the kernel sends up to 64 KiB at once, and a low rate would then stall it for seconds.
        let isInPackets = leastRoundTrip >= TCPTuning.distantRoundTrip
        var reading = reading
        let inFlight = Double(reading.inFlight)
        // The kernel's average reports a queue long after it has gone, and the window would collapse meanwhile.
        if isInPackets, window.rate > 0 {
            reading.roundTrip = min(reading.roundTrip, max(leastRoundTrip, inFlight / window.rate))
        }
        note(reading, isInPackets: isInPackets, at: now)
        let even = window.size / max(reading.roundTrip, SendWindow.target)
        if Self.isDraining(at: now) { return min(even, SendWindow.least / max(reading.roundTrip, Self.drain.lasts)) }
        guard isInPackets else { return even }
        // The round trip shows a queue only once packets have passed it. The bytes in flight show it at once.
        let filling = window.rate + (window.size - inFlight) / window.time(for: SendWindow.least)
        // Never near zero, because the kernel does not bring forward a packet that it has postponed.
        return min(even, max(filling, even / 8, Self.slowest))
    }

    private mutating func note(_ reading: Reading, isInPackets: Bool, at now: Double) {
        let (delivered, roundTrip) = (reading.delivered, reading.roundTrip)
        if delivered > Self.settledAfter { gauge.note(roundTrip: roundTrip) }
        let wait = gauge.wait(roundTrip: roundTrip, at: now)
        window.note(.init(at: now, delivered: delivered, roundTrip: roundTrip, wait: wait, isInPackets: isInPackets))
        isQueueing = wait > SendWindow.target / 2
        guard Self.isDraining(at: now) else { return }
        if now - drainedAt > Self.drain.lasts { gauge.age() }
        drainedAt = now
    }

    private static func isDraining(at now: Double) -> Bool {
        now.truncatingRemainder(dividingBy: drain.every) > drain.every - drain.lasts
    }

    package mutating func spend(_ bytes: Int) { window.spend(bytes) }

    /// A mark, if one is due. The first goes with the first frame, while the line is likely to be empty.
    package mutating func dueMark(withFragments: Bool, at now: Double) -> UInt64? {
        guard markedAt.isInfinite || withFragments && now - markedAt >= Self.markEvery else { return nil }
        markedAt = now
        return clock(at: now)
    }

    package mutating func noteEcho(of mark: UInt64, arrival: UInt64, at now: Double) {
        guard mark <= clock(at: now) else { return }
        hasEcho = true
        gauge.note(roundTrip: Double(clock(at: now) - mark) / 1e6)
        gauge.note(oneWay: (Double(arrival) - Double(mark)) / 1e6, at: now)
    }

    package func clock(at now: Double) -> UInt64 { UInt64(max(0, now - openedAt) * 1e6) }
}
