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
        if reading.delivered > Self.settledAfter { gauge.note(roundTrip: reading.roundTrip) }
        let wait = gauge.wait(roundTrip: reading.roundTrip, at: now)
        window.note(.init(at: now, delivered: reading.delivered, roundTrip: reading.roundTrip, wait: wait))
        isQueueing = wait > SendWindow.target / 2
        guard Self.isDraining(at: now) else { return window.room(inFlight: reading.inFlight) }
        if now - drainedAt > Self.drain.lasts { gauge.age() }
        drainedAt = now
        return 0
    }

    /// Bytes per second that keep the same window, for connections whose writes cannot be held back.
    /// - Parameter leastRoundTrip: the kernel's, which stands in for marks.
    package mutating func rate(_ reading: Reading, leastRoundTrip: Double, at now: Double) -> Double {
        gauge.note(roundTrip: leastRoundTrip)
        _ = room(reading, at: now)
        // Never zero, because the kernel would postpone the next packet for good.
        if Self.isDraining(at: now) { return SendWindow.least / max(reading.roundTrip, Self.drain.lasts) }
        return window.size / max(reading.roundTrip, SendWindow.target)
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
