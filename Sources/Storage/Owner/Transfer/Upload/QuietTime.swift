/// For how long no receipt came to a run, and one could have come: pure. While a poll for receipts hangs, because the broker is
/// away, the machine slept, or the link is full of what the run sends, none could. But some of each poll counts: where every
/// one hangs, a run must come to its end all the same.
struct QuietTime: Sendable {
    /// A poll that works takes less.
    static let countedMax: Duration = .seconds(2)
    /// A broker that comes and goes is to keep no run from its end: so often does its return begin the time anew.
    static let returnsMax = 3

    private(set) var since: Duration = .zero
    private var returns = 0

    /// A receipt came, or the run begins.
    mutating func end(now: Duration) { (since, returns) = (now, 0) }

    /// The broker works again, and may have lost what was under way: the nodes get their time once more.
    mutating func brokerReturned(now: Duration) {
        guard returns < Self.returnsMax else { return }
        (since, returns) = (now, returns + 1)
    }

    mutating func note(poll duration: Duration, now: Duration) {
        if duration > Self.countedMax { since = min(now, since + duration - Self.countedMax) }
    }
}
