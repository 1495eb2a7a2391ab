import QuloudCore
import QuloudCrypto

/// When replicas are challenged. Each is due at a moment drawn at random from the second half of its covering period: the
/// load spreads evenly, no node can tell when it is asked, and nothing goes unproved for longer than the period.
package enum AuditSchedule {
    /// - Parameter draw: uniform in `0 ..< 1`.
    package static func next(after proof: Timestamp, cover: Duration, draw: Double, in hour: DailyHour? = nil)
        -> Timestamp
    {
        let due = proof.advanced(by: cover * (0.5 + 0.45 * min(max(draw, 0), 1)))
        // Earlier and never later, so that the period holds however long the day's audits take.
        guard let hour, cover >= DailyHour.day * 4 else { return due }
        return hour.lastStart(by: due)
    }

    /// The draw for a chunk that is proved today. Neighbours get the same, so they stay due together and share a row.
    /// - Parameter secret: keeps holders from knowing the day.
    static func draw(forChunk number: Int, at now: Timestamp, secret: Bytes32) -> Double {
        var writer = WireWriter()
        writer.put(secret)
        writer.put(Int64(number >> 6))
        writer.put(now.milliseconds / DailyHour.day.wholeMilliseconds)
        let bits = SHA256.hash(writer.bytes).withUnsafeBytes { $0.loadUnaligned(as: UInt64.self) }
        return Double(bits >> 11) * 0x1p-53
    }

    /// A receipt is a promise, made by somebody who may have stored nothing: whoever made it is asked for a proof within minutes,
    /// each replica at a moment of its own.
    /// - Parameter draw: uniform in `0 ..< 1`.
    package static func first(after receipt: Timestamp, cover: Duration, draw: Double) -> Timestamp {
        receipt.advanced(by: min(firstWithin, cover) * (0.2 + 0.8 * min(max(draw, 0), 1)))
    }
    private static let firstWithin: Duration = .seconds(600)

    /// The chance that a random sample of `count` replicas hits one that a holder lost which keeps its part of them: 1 − (1 − f/h)^s. They are drawn
    /// from all that any holder keeps.
    package static func detection(sample count: Int, lostFraction: Double, holders: Int) -> Double {
        let fraction = lostFraction / Double(max(holders, 1))
        var missed = 1.0
        for _ in 0..<max(0, count) { missed *= 1 - fraction }
        return 1 - missed
    }
}
