/// Work on a store that a node repeats by itself. Each kind fails and is retried on its own.
package enum StoreChore: String, Codable, Sendable, CaseIterable {
    case listing
    case head
    case deleting
    /// Trying what a bucket does with objects.
    case rules
    case sample
    case locks

    /// What a sentence calls it.
    package var title: String {
        switch self {
        case .listing: "listing the data"
        case .head: "checking the catalog head"
        case .deleting: "deleting pruned data"
        case .rules: "checking the bucket's settings"
        case .sample: "reading a sample"
        case .locks: "extending the locks"
        }
    }
}

/// Work on a store that has failed, until it succeeds.
package struct ChoreFailure: Codable, Sendable, Equatable {
    /// "listing", "head", "deleting", "rules", "sample" or "locks".
    package var chore: StoreChore
    /// The last error.
    package var problem: String
    /// When it first failed.
    package var since: Int64
    /// How often it has failed in a row.
    package var count: Int
    /// It has also failed in a check that the user asked for; otherwise absent. A restart forgets this.
    package var wasRequested: Bool?

    package init(_ chore: StoreChore, _ problem: String, since: Int64, count: Int) {
        (self.chore, self.problem, self.since, self.count) = (chore, problem, since, count)
    }

    /// A provider bills each attempt, which may be a request for every object.
    package var pause: Duration { .seconds(min(60 << min(count, 10), 12 * 3600)) }

    /// It has outlasted a quarter of an hour of retries, or the user has seen it fail.
    package var isLasting: Bool { count >= 4 || wasRequested == true }
}

extension [ChoreFailure] {
    package func of(_ chore: StoreChore) -> ChoreFailure? { first { $0.chore == chore } }

    /// - Parameter problem: nil for a success.
    package mutating func note(_ chore: StoreChore, problem: String?, at now: Timestamp, wasRequested: Bool = false) {
        let earlier = of(chore)
        removeAll { $0.chore == chore }
        guard let problem else { return }
        let count = Swift.min(earlier?.count ?? 0, 1 << 20) + 1
        var failure = ChoreFailure(chore, problem, since: earlier?.since ?? now.milliseconds, count: count)
        failure.wasRequested = wasRequested ? true : earlier?.wasRequested
        append(failure)
    }
}
