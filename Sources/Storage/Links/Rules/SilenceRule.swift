/// Tells a dead link from a slow one: a slow one keeps moving bytes. It counts looks rather than time, so that a
/// machine that slept does not blame its peers.
package struct SilenceRule: Sendable {
    package enum Verdict: Sendable, Equatable { case wait, ping, dead }

    package static let interval: Duration = .milliseconds(2500)
    package static let intervalOnLAN: Duration = .milliseconds(1250)
    private static let pingAfter = 2
    private static let deadAfter = 6
    /// The kernel of a frozen process still acknowledges a ping or a request, but not a stream of data for long.
    private static let telling: UInt64 = 1024

    private var last: (frames: UInt64, progress: UInt64)
    private var quiet = 0

    package init(frames: UInt64, progress: UInt64) { last = (frames, progress) }

    /// - Parameters:
    ///   - frames: received so far.
    ///   - progress: as `Link.progress`.
    package mutating func look(frames: UInt64, progress: UInt64) -> Verdict {
        let isAlive = frames != last.frames || progress >= last.progress + Self.telling
        (last, quiet) = ((frames, progress), isAlive ? 0 : quiet + 1)
        return quiet >= Self.deadAfter ? .dead : quiet == Self.pingAfter ? .ping : .wait
    }
}
