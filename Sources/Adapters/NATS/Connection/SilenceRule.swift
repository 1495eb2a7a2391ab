/// The state of one connection to a broker at one moment.
struct SocketReading: Sendable {
    /// Bytes since the connection began.
    var acknowledged: UInt64 = 0
    var received: UInt64 = 0
    /// Acknowledged bytes that no PONG covers yet. A proxy may still hold them.
    var unconfirmed: UInt64 = 0
    /// Since the last TCP segment of any kind arrived.
    var secondsSinceHeard = 0
    var roundTripSeconds = 0
    /// Data or a probe is in flight.
    var isUnacknowledged = false
    var hasUnsent = false
    var isPinging = false
    /// A request is waiting for its response.
    var expectsReply = false
}

/// Tells a silent broker from a slow line, given a reading of each connection to it once a second.
///
/// The connections share a line, so a sign of life on one excuses the others: their packets may be queued behind its
/// chunk. `TCP_USER_TIMEOUT` cannot know that, and also ends a connection whose slow proxy keeps the window closed.
/// Time is counted in readings, so a process that was suspended blames nobody for the gap.
struct SilenceRule: Sendable {
    struct Decision: Equatable {
        var cut: Set<UInt64> = []
        var ping: Set<UInt64> = []
    }

    private struct History {
        var last: SocketReading
        var unacknowledgedFor = 0
        /// Without data from the server.
        var quietFor = 0
        /// The same, while a PING or a blocked write waits for the server.
        var waitingFor = 0
    }

    /// Seconds without a sign of life after which a connection is cut.
    static let limit = 15
    /// Seconds of idleness after which the kernel probes. Each probe costs about 130 bytes.
    static let probeAfter = 8
    /// The most that a busy line or a proxy's backlog excuses: one chunk at 80 kbit/s.
    private static let excuseMax = 120
    /// Bytes a second that are left of 80 kbit/s.
    private static let slowest: UInt64 = 8000
    /// More than this in a second is a transfer, not a few requests.
    private static let bulk: UInt64 = 1000
    private static let pingWhenExpecting = 3
    private static let pingWhenIdle = 60

    private var histories: [UInt64: History] = [:]
    /// Since any connection got data, or moved a transfer on.
    private var quietFor = 0
    /// Since any connection moved a transfer on.
    private var calmFor = 0

    /// - Parameter readings: by connection; a lower id is an older connection.
    mutating func step(_ readings: [UInt64: SocketReading]) -> Decision {
        record(readings)
        let slack = min(30, 2 * (readings.values.map(\.roundTripSeconds).max() ?? 0))
        if isLineDead(slack: slack) || isServerFrozen(slack: slack) { return Decision(cut: Set(readings.keys)) }
        var decision = Decision()
        let limitAlone = calmFor >= Self.limit + slack ? Self.limit + slack : Self.excuseMax
        let oldest = readings.keys.min()
        for (id, history) in histories {
            if min(history.unacknowledgedFor, history.last.secondsSinceHeard) >= limitAlone {
                decision.cut.insert(id)
            } else if !history.last.isPinging, needsPing(history, isOldest: id == oldest) {
                decision.ping.insert(id)
            }
        }
        return decision
    }

    private mutating func record(_ readings: [UInt64: SocketReading]) {
        var next: [UInt64: History] = [:]
        var (sent, received): (UInt64, UInt64) = (0, 0)
        for (id, reading) in readings {
            var history = histories[id] ?? History(last: SocketReading())
            let gotData = reading.received != history.last.received
            sent &+= reading.acknowledged &- history.last.acknowledged
            received &+= reading.received &- history.last.received
            let isWaiting = !gotData && (reading.isPinging || reading.hasUnsent)
            history.unacknowledgedFor = reading.isUnacknowledged ? history.unacknowledgedFor + 1 : 0
            history.quietFor = gotData ? 0 : history.quietFor + 1
            history.waitingFor = isWaiting ? history.waitingFor + 1 : 0
            history.last = reading
            next[id] = history
        }
        histories = next
        quietFor = received > 0 || sent > Self.bulk ? 0 : quietFor + 1
        calmFor = max(sent, received) > Self.bulk ? 0 : calmFor + 1
    }

    /// Not even the peer's kernel answers.
    private func isLineDead(slack: Int) -> Bool {
        let probedFor = Self.limit - Self.probeAfter - 1 + slack
        return histories.values.allSatisfy { $0.last.secondsSinceHeard >= Self.limit + slack }
            && histories.values.contains { $0.unacknowledgedFor >= probedFor }
    }

    /// The kernel or a proxy acknowledges, but the server has had time to read everything and says nothing.
    private func isServerFrozen(slack: Int) -> Bool {
        let backlog: UInt64 = histories.values.reduce(0) { $0 &+ $1.last.unconfirmed }
        let excuse = min(Self.excuseMax, Int(clamping: backlog / Self.slowest))
        return quietFor >= Self.limit + slack + excuse
            && histories.values.contains { $0.waitingFor >= Self.limit + slack }
    }

    private func needsPing(_ history: History, isOldest: Bool) -> Bool {
        if history.last.unconfirmed >= 2 * Self.slowest { return true }
        if history.last.expectsReply, history.quietFor >= Self.pingWhenExpecting { return true }
        return isOldest && quietFor >= Self.pingWhenIdle
    }
}
