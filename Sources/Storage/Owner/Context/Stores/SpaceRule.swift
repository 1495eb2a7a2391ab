import QuloudCore

/// When a destination runs out of space: pure.
package enum SpaceRule {
    /// How much of a disk was taken at some time.
    package struct Sample: Sendable, Equatable {
        package var at: Timestamp
        package var bytes: Int64

        package init(at: Timestamp, bytes: Int64) { (self.at, self.bytes) = (at, bytes) }
    }

    /// Time enough to buy a disk and fill it.
    package static let warning: Duration = .seconds(30 * 86_400)

    private static let day: Duration = .seconds(86_400)
    private static let window = day * 35
    private static let (leastSamples, leastSpan) = (4, day * 6)

    /// Whether less than a tenth of the owner's space there is left. This holds for holders and disks alike.
    package static func isAlmostFull(free: Int64, stored: Int64) -> Bool { free < stored / 9 }

    /// Keeps the last sample of each day, for five weeks. A disk that is seldom plugged in keeps older ones.
    package static func adding(_ new: Sample, to samples: [Sample]) -> [Sample] {
        func date(_ sample: Sample) -> Int64 { sample.at.milliseconds / 86_400_000 }
        // Samples of a later day come from a clock that was wrong.
        let all = samples.filter { date($0) < date(new) } + [new]
        let recent = all.count { new.at.since($0.at) <= window }
        return all.suffix(max(recent, leastSamples))
    }

    /// The net growth in bytes a day; nil until there are enough samples. A rise or fall that dwarfs every other is
    /// left out, because a new set or making room says nothing about the days to come.
    package static func growth(of samples: [Sample]) -> Int64? {
        guard samples.count >= leastSamples, let first = samples.first, let last = samples.last,
            last.at.since(first.at) >= leastSpan
        else { return nil }
        var steps = zip(samples, samples.dropFirst()).map { before, after in
            (bytes: Double(after.bytes - before.bytes), days: after.at.since(before.at) / day)
        }
        func pace(_ step: (bytes: Double, days: Double)) -> Double { step.bytes / max(step.days, 1) }
        steps.sort { pace($0) < pace($1) }
        let (lowest, highest) = (pace(steps[0]), pace(steps[steps.count - 1]))
        let usual = steps.dropFirst().dropLast().map { abs(pace($0)) }.max() ?? 0
        if highest > 3 * usual { steps.removeLast() }
        if -lowest > 3 * usual { steps.removeFirst() }
        let days = steps.reduce(0) { $0 + $1.days }
        return Int64(max(-1e18, min(steps.reduce(0) { $0 + $1.bytes } / max(days, 1), 1e18)).rounded())
    }

    /// When `room` is used up; nil if that takes more than ten years.
    package static func end(of room: Int64, growing growth: Int64, from start: Timestamp) -> Timestamp? {
        guard growth > 0, room / growth <= 3660 else { return nil }
        return start.advanced(by: day * (Double(max(room, 0)) / Double(growth)))
    }
}
