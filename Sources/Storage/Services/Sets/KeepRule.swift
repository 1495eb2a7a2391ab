import QuloudCore
import QuloudSystem

/// Which snapshots of a set stay: the newest of each of the last so many hours, days, weeks, months and years that have
/// one, and its most complete if that is another. The newest of all, each with fewer problems than all later ones, the
/// last before a loss at the source, and what is held or pinned always stay.
package struct KeepRule: Codable, Sendable, Equatable {
    package var last = 0
    package var hourly = 0
    package var daily = 0
    package var weekly = 0
    package var monthly = 0
    package var yearly = 0
    /// Everything that is at most this much older than the newest.
    package var within: Duration = .zero
    /// Everything with one of these tags.
    package var tags: [String] = []
    /// A sentence that names both readings of a value that has two. Until it is resolved, nothing is forgotten.
    package var ambiguity: String?

    package init() {}

    /// Says nothing: everything stays.
    package var isEmpty: Bool { self == KeepRule() }

    /// "7 daily, 4 weekly"; nil when everything stays.
    package var text: String? {
        let counts = [
            (last, "last"), (hourly, "hourly"), (daily, "daily"), (weekly, "weekly"), (monthly, "monthly"),
            (yearly, "yearly"),
        ]
        var parts = counts.filter { $0.0 > 0 }.map { "\($0.0) \($0.1)" }
        if within > .zero { parts.append("all within \(withinText)") }
        if !tags.isEmpty { parts.append("those tagged \(tags.joined(separator: " or "))") }
        return parts.isEmpty ? nil : parts.joined(separator: ", ")
    }

    /// "6m" would read as months to a restic user.
    private var withinText: String { DurationText.unambiguousText(within) }

    package struct Verdict: Sendable, Equatable {
        package let snapshot: Snapshot
        /// Why it stays; empty when it goes.
        package internal(set) var reasons: [String] = []
    }

    package var hasOnlyTags: Bool {
        var others = self
        others.tags = []
        return !tags.isEmpty && others.isEmpty
    }

    /// - Parameter snapshots: of one series, in order of their numbers.
    /// - Returns: the same order.
    package func verdicts(on snapshots: [Snapshot], now: Timestamp) -> [Verdict] {
        var all = snapshots.map { Verdict(snapshot: $0) }
        guard !isEmpty else { return all.map { Verdict(snapshot: $0.snapshot, reasons: ["no rule"]) } }
        if let ambiguity { return all.map { Verdict(snapshot: $0.snapshot, reasons: [ambiguity]) } }
        if hasOnlyTags, !snapshots.contains(where: { $0.notes.tags.contains(where: tags.contains) }) {
            // A mistyped tag would leave only the newest snapshot.
            return all.map { Verdict(snapshot: $0.snapshot, reasons: ["no snapshot has the tag to keep"]) }
        }
        let baselines = Set(snapshots.last?.baselines(among: snapshots).map(\.id) ?? [])
        let fitting = Self.fitting(snapshots.map(\.createdAt), now: now)
        for index in all.indices {
            let notes = all[index].snapshot.notes
            if notes.isPinned { all[index].reasons.append("pinned") }
            if baselines.contains(all[index].snapshot.id) { all[index].reasons.append("last before a folder shrank") }
            if notes.hold(at: now) != nil { all[index].reasons.append("held") }
            all[index].reasons += tags.filter(notes.tags.contains).map { "tag \($0)" }
            // Whoever can forge times must not make a policy forget the true ones.
            if !fitting.contains(index) { all[index].reasons.append("implausible time; forget it by hand") }
        }
        if let newest = all.indices.last { all[newest].reasons.append("newest") }
        var fewest = snapshots.last?.problems ?? 0
        for index in all.indices.reversed() where snapshots[index].problems < fewest {
            fewest = snapshots[index].problems
            all[index].reasons.append(fewest == 0 ? "newest without problems" : "fewer problems than all later ones")
        }
        count(fitting, &all)
        return all
    }

    private func count(_ fitting: [Int], _ all: inout [Verdict]) {
        for index in fitting.suffix(last) { all[index].reasons.append("last") }
        if within > .zero, let newest = fitting.last.map({ all[$0].snapshot.createdAt }) {
            for index in fitting where newest.since(all[index].snapshot.createdAt) <= within {
                all[index].reasons.append("within \(withinText)")
            }
        }
        let periods: [(String, Int, (LocalTime) -> [Int])] = [
            ("hourly", hourly, { [$0.year, $0.month, $0.day, $0.hour] }),
            ("daily", daily, { [$0.year, $0.month, $0.day] }),
            // Weeks begin on Monday.
            (
                "weekly", weekly,
                {
                    let monday = $0.adding(days: -(($0.weekday + 6) % 7))
                    return [monday.year, monday.month, monday.day]
                }
            ),
            ("monthly", monthly, { [$0.year, $0.month] }), ("yearly", yearly, { [$0.year] }),
        ]
        for (name, limit, period) in periods where limit > 0 {
            var kept: [[Int]: (newest: Int, best: Int)] = [:]
            for index in fitting.reversed() {
                let key = period(LocalTime(seconds: all[index].snapshot.createdAt.milliseconds / 1000))
                if let best = kept[key]?.best {
                    if all[index].snapshot.problems < all[best].snapshot.problems { kept[key]?.best = index }
                } else {
                    guard kept.count < limit else { break }
                    kept[key] = (index, index)
                }
            }
            for (newest, best) in kept.values {
                all[newest].reasons.append(name)
                if best != newest { all[best].reasons.append("\(name), with fewer problems") }
            }
        }
    }

    /// The longest run of times that never go back, by their places: snapshots are numbered in the order in which they were made, so
    /// the others have times that are not true. What is of tomorrow is none of them.
    static func fitting(_ times: [Timestamp], now: Timestamp) -> [Int] {
        let latest = now.advanced(by: .seconds(86_400))
        /// Of the runs of each length, the place where the one ends that ends the earliest.
        var ends: [Int] = []
        var before: [Int: Int] = [:]
        for index in times.indices where times[index] <= latest {
            var (low, high) = (0, ends.count)
            while low < high {
                let middle = (low + high) / 2
                if times[ends[middle]] <= times[index] { low = middle + 1 } else { high = middle }
            }
            if low > 0 { before[index] = ends[low - 1] }
            if low == ends.count { ends.append(index) } else { ends[low] = index }
        }
        var run: [Int] = []
        var place = ends.last
        while let index = place {
            run.append(index)
            place = before[index]
        }
        return run.reversed()
    }
}
