/// How fast counted work goes, from what was done when: over the last minute, or over the last few steps where these take
/// longer. What went fast in the beginning promises nothing for the rest, and a standstill shows. Times are passed in.
package struct Pace: Sendable, Equatable {
    private struct Mark: Equatable {
        let time: Duration
        let done: Int
    }
    /// Of the beginning, and of each time that something more was done, at least a second apart.
    private var marks: [Mark] = []
    private var done = 0
    private var changed = Duration.zero

    package init() {}

    private static let window = Duration.seconds(60)
    private static let steps = 3

    /// - Parameters:
    ///   - done: all that is done so far; what was done before may turn out not to be.
    ///   - now: since any moment, never less than before.
    package mutating func note(_ done: Int, at now: Duration) {
        guard let last = marks.last else {
            marks = [Mark(time: now, done: done)]
            (self.done, changed) = (done, now)
            return
        }
        guard done != self.done else { return }
        (self.done, changed) = (done, now)
        if now - last.time >= .seconds(1) { marks.append(Mark(time: now, done: done)) }
        marks.removeFirst(base(now))
    }

    /// Ends a standstill: the work moves, although it has finished nothing.
    package mutating func noteMovement(at now: Duration) { changed = now }

    /// The mark from which the pace is measured.
    private func base(_ now: Duration) -> Int {
        let inWindow = marks.lastIndex { now - $0.time >= Self.window } ?? 0
        return max(0, min(inWindow, marks.count - 1 - Self.steps))
    }

    /// A second; nil while it says nothing.
    package func rate(at now: Duration) -> Double? {
        guard !marks.isEmpty else { return nil }
        let mark = marks[base(now)]
        let seconds = (now - mark.time) / .seconds(1)
        guard seconds >= 2, done > mark.done else { return nil }
        return Double(done - mark.done) / seconds
    }

    /// How long as much as `rest` takes; nil while nothing can be said, or nothing is left.
    package func timeLeft(for rest: Int, at now: Duration) -> Duration? {
        guard rest > 0, let rate = rate(at: now) else { return nil }
        let seconds = Double(rest) / rate
        return seconds < 1e9 ? .seconds(max(1, seconds.rounded())) : nil
    }

    /// Since when nothing more was done.
    package func standstill(at now: Duration) -> Duration { marks.isEmpty ? .zero : now - changed }
}
