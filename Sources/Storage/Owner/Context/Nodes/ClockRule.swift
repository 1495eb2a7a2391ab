import QuloudCore

/// Whose clock is off, by what others say of the time: pure. Nobody's word counts alone: this machine's clock is one among
/// those that were compared.
package enum ClockRule {
    package enum Finding: Sendable, Equatable {
        /// Nobody was heard, or the clock jumped since.
        case unknown
        /// This machine's clock agrees with most. Those of these nodes do not: by how much they are ahead, negative when behind.
        case agrees(besides: [NodeID: Duration])
        /// As many agree with this machine's clock as do not, itself included: those that do not, as above.
        case disputed([NodeID: Duration])
        /// This machine's clock is ahead of most by so much, negative when it is behind.
        case own(lead: Duration)
    }

    /// By how much this machine's clock is ahead of another's, negative when it is behind; zero when the answer lies between
    /// question and answer. Never more than the truth: what the exchange took is given to the other.
    package static func lead(asked: Timestamp, answered: Timestamp, other: Timestamp) -> Duration {
        if other < asked { return asked.since(other) }
        return other > answered ? answered.since(other) : .zero
    }

    /// Whether requests with this clock's times are refused by others.
    package static func isOff(_ lead: Duration) -> Bool { lead > Limits.clockSkew || lead < .zero - Limits.clockSkew }

    /// - Parameters:
    ///   - leads: of this machine's clock, as each node's answer shows it.
    ///   - words: those of them that count.
    package static func judge(_ leads: [NodeID: Duration], words: [NodeID: Duration]) -> Finding {
        guard !words.isEmpty else { return .unknown }
        let off = words.count { isOff($0.value) }
        let agreeing = words.count - off + 1
        let median = median(words)
        // Those that contradict each other do not make this machine's clock wrong.
        let together = words.count { !isOff($0.value - median) }
        if isOff(median), together > agreeing { return .own(lead: median) }
        let ahead = leads.filter { isOff($0.value) }.mapValues { .zero - $0 }
        return off < agreeing ? .agrees(besides: ahead) : .disputed(ahead)
    }

    /// Of two in the middle the one that is nearer to none.
    static func median(_ leads: [NodeID: Duration]) -> Duration {
        let sorted = leads.values.sorted()
        guard !sorted.isEmpty else { return .zero }
        let (low, high) = (sorted[(sorted.count - 1) / 2], sorted[sorted.count / 2])
        return max(low, .zero - low) <= max(high, .zero - high) ? low : high
    }
}

/// This machine's clock is off, or the broker's where nobody else answers: nothing can be concluded from what holders refuse.
package struct ClockIsOff: Error, Sendable, Equatable, CustomStringConvertible {
    /// By how much it is ahead; negative when it is behind.
    package let lead: Duration
    /// Nobody but the broker was heard.
    package let isBrokers: Bool

    package init(lead: Duration, isBrokers: Bool = false) {
        self.lead = lead
        self.isBrokers = isBrokers
    }

    package var description: String {
        let others = isBrokers ? "the broker's (no other node answered)" : "the other nodes' clocks"
        return
            "this machine's clock is \(lead.components.seconds.magnitude) s \(lead > .zero ? "ahead of" : "behind") \(others)"
    }
}

extension ClockIsOff: ExplainedError {
    package var failure: Failure {
        Failure(
            .failed, "\(self), so uploads and audits are suspended",
            hint: isBrokers
                ? "correct this machine's clock or the broker's with `timedatectl set-ntp true`, then try again"
                : "correct the clock with `timedatectl set-ntp true`, then try again")
    }
}
