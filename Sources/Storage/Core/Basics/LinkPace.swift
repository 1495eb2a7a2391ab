/// What a link carries, learnt from what went through it, and what follows for those who use it: how long something may take,
/// and how much may be under way. Pure: time is passed in. "Link" is everything between a request and what confirms it.
package struct LinkPace: Sendable, Equatable {
    /// Something under way.
    package struct Passage: Sendable, Equatable {
        package let bytes: Int
        fileprivate let since: Duration
        fileprivate let carriedBefore: Int64
    }

    /// What is assumed of a link that nothing went through yet, and the least that any is taken for: bytes in a second. A
    /// megabit and 64 kilobits.
    package static let assumed = 131_072.0
    package static let slowest = 8_192.0
    /// As many times longer than it should take may it take.
    private static let margin = 4.0
    /// What is under way is to be through within so many seconds: whatever else uses the link waits as long.
    private static let horizon = 4.0
    /// Less than this tells of the way there and back, not of the link.
    private static let tellingBytes: Int64 = 32 << 10
    /// No wait is longer.
    package static let longest: Duration = .seconds(600)

    /// Bytes in a second; `nil` until something went through.
    package private(set) var speed: Double?
    /// Bytes that are not confirmed yet.
    package private(set) var underWay = 0
    private var carried: Int64 = 0
    /// What to assume until the speed is known: less after every disappointment.
    private var guess = Self.assumed

    package init() {}

    package mutating func begin(_ bytes: Int, now: Duration) -> Passage {
        underWay += bytes
        return Passage(bytes: bytes, since: now, carriedBefore: carried)
    }

    /// It arrived. What else arrived since it began counts for the speed: several share the link.
    package mutating func end(_ passage: Passage, now: Duration) {
        underWay -= passage.bytes
        carried += Int64(passage.bytes)
        let amount = carried - passage.carriedBefore
        guard amount >= Self.tellingBytes else { return }
        let sample = Double(amount) / max((now - passage.since).inSeconds, 0.001)
        // Faster is believed at once, slower little by little: it may have been somebody else's turn.
        speed = speed.map { sample > $0 ? sample : $0 + (sample - $0) / 4 } ?? sample
    }

    /// It was given up for being late: the link is slower than was thought.
    package mutating func giveUp(_ passage: Passage) {
        underWay -= passage.bytes
        guess = max(Self.slowest, guess / 2)
        speed = speed.map { max(Self.slowest, $0 / 2) }
    }

    /// It came to an end that tells nothing of the link.
    package mutating func forget(_ passage: Passage) { underWay -= passage.bytes }

    /// How long `bytes` more may take on top of what a fast link would need: behind all that is under way where the speed is
    /// known, and for themselves alone where it is not.
    package func allowance(for bytes: Int) -> Duration {
        let seconds =
            if let speed {
                Double(underWay + bytes) * Self.margin / max(Self.slowest, speed)
            } else {
                Double(bytes) / guess
            }
        return min(.milliseconds(Int64(seconds * 1000)), Self.longest)
    }

    /// How long `bytes` more will take behind all that is under way. A link that is not known yet is worth one try at a time.
    package func wait(for bytes: Int) -> Duration {
        .seconds(speed.map { Double(underWay + bytes) / max(Self.slowest, $0) } ?? Double(underWay) / guess)
    }

    /// Bytes that may be under way.
    /// - Parameter range: what is needed to get anything through at all, and what is enough for any link.
    package func width(within range: ClosedRange<Int>) -> Int {
        guard let speed else { return min(range.lowerBound * 2, range.upperBound) }
        let wanted = speed * Self.horizon
        return wanted >= Double(range.upperBound) ? range.upperBound : max(range.lowerBound, Int(wanted))
    }
}
