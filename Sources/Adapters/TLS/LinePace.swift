import QuloudCore
import QuloudSystem

/// Measures a link's line, and says how much may be sent. Times are seconds on `LinePace.now`.
struct LinePace: Sendable {
    /// What the kernel says about all connections of a link.
    struct Reading: Sendable {
        var inFlight = 0
        var delivered = 0.0
        var retransmissions = 0
        /// The shortest, since a connection that loses packets overstates it.
        var roundTrip = Double.infinity
    }

    private static let markEvery = 0.02
    /// All links of a process pause together, so that they see the line without their own queue now and then.
    private static let drain = (every: 30.0, lasts: 0.15)
    /// Where the first packets of both sides have crossed, the kernel's first round trips are too short.
    private static let settledAfter = 65_536.0
    private static let origin = ContinuousClock.now

    static var now: Double { origin.duration(to: .now).inSeconds }

    private let openedAt: Double
    private var gauge = QueueGauge()
    private var window = SendWindow()
    private var markedAt = -Double.infinity
    private var drainedAt = -Double.infinity
    /// The peer understands carrier frames, which release 0.3 skips.
    private(set) var hasEcho = false
    private(set) var isQueueing = false

    init(at now: Double) { openedAt = now }

    var isDistant: Bool { gauge.baseRoundTrip >= TCPTuning.distantRoundTrip }

    /// Bytes of large frames that may leave now.
    mutating func room(_ reading: Reading, at now: Double) -> Int {
        if reading.delivered > Self.settledAfter { gauge.note(roundTrip: reading.roundTrip) }
        let wait = gauge.wait(roundTrip: reading.roundTrip, at: now)
        window.note(.init(at: now, delivered: reading.delivered, roundTrip: reading.roundTrip, wait: wait))
        isQueueing = wait > SendWindow.target / 2
        let isDraining = now.truncatingRemainder(dividingBy: Self.drain.every) > Self.drain.every - Self.drain.lasts
        guard isDraining else { return window.room(inFlight: reading.inFlight) }
        if now - drainedAt > Self.drain.lasts { gauge.age() }
        drainedAt = now
        return 0
    }

    mutating func spend(_ bytes: Int) { window.spend(bytes) }

    /// A mark, if one is due. The first goes with the first frame, while the line is likely to be empty.
    mutating func mark(withFragments: Bool, at now: Double) -> CarrierMessage? {
        guard markedAt.isInfinite || withFragments && now - markedAt >= Self.markEvery else { return nil }
        markedAt = now
        return .mark(clock(at: now))
    }

    func echo(of mark: UInt64, at now: Double) -> CarrierMessage { .echo(mark: mark, arrival: clock(at: now)) }

    mutating func noteEcho(of mark: UInt64, arrival: UInt64, at now: Double) {
        guard mark <= clock(at: now) else { return }
        hasEcho = true
        gauge.note(roundTrip: Double(clock(at: now) - mark) / 1e6)
        gauge.note(oneWay: (Double(arrival) - Double(mark)) / 1e6, at: now)
    }

    private func clock(at now: Double) -> UInt64 { UInt64(max(0, now - openedAt) * 1e6) }
}
