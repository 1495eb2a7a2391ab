import QuloudCore

/// How long an owner bears with a node that goes through what it keeps. A node that is slow harms nobody but itself: others are not kept waiting for
/// it, what it proved counts, and what it does not come to in time is asked for chunk by chunk, as anywhere else.
package enum StockPace {
    /// So many answers may lead nearly nowhere: one that was lost is given again at once, and a node may have lost its place.
    static let idleMax = 3
    /// A node that has more to read, and reads slowly, takes longer for a window.
    private static let leastTime: Duration = .seconds(20)
    /// Nothing is concluded from less.
    private static let leastWatch: Duration = .seconds(400)

    /// Whether an answer only makes the audit longer: its window has less than a list would have, and took the node no time.
    static func isIdle(_ content: StockResponse.Content, after took: Duration) -> Bool {
        guard case .window(let window) = content else { return true }
        return !window.isEnd && took < leastTime && window.count < Limits.batchMax
            && window.troubles.count < StockWindow.troublesMax
    }

    /// Names that no book tells of, in one look for them. More are found by the next.
    private static let strangersMax = 1 << 20

    /// Whether it is worth to ask for the names behind these. Nobody could else be kept from making them up, one after the other, for ever.
    static func leadOn(_ names: [ChunkID], isAll: Bool, behind position: ChunkID?, strangers: Int) -> Bool {
        guard !isAll, names.count == StockResponse.namesMax, strangers < strangersMax else { return false }
        return zip([position] + names, names).allSatisfy { before, name in before.map { $0 < name } ?? true }
    }

    /// How long the rest takes, if it goes on as it did from one share of everything to another.
    package static func timeLeft(from first: Double, to share: Double, in time: Duration) -> Duration? {
        guard share > first else { return nil }
        return max(.zero, time) * min((1 - share) / (share - first), 1_000_000)
    }

    /// Whether whoever waits for the end would wait for longer than a node may take.
    static func isHopeless(from first: Double, to share: Double, in time: Duration, within limit: Duration) -> Bool {
        guard time >= leastWatch else { return false }
        return timeLeft(from: first, to: share, in: time).map { $0 > limit } ?? true
    }
}

/// How far a node went through what it keeps.
package struct StockProgress: Sendable, Equatable {
    /// 0 to 1.
    package let share: Double
    /// `nil` while nothing can be said.
    package let timeLeft: Duration?
}

extension Audit {
    /// Of nodes that are going through all that they keep, here or since an earlier run.
    package static func progress(in context: OwnerContext) async throws(CatalogError) -> [NodeID: StockProgress] {
        let now = context.time.now
        return try await runs(in: context.catalog).filter { $0.value.isBegun && !$0.value.hasEnded }.mapValues { run in
            StockProgress(
                share: run.share,
                timeLeft: StockPace.timeLeft(from: run.firstShare, to: run.share, in: now.since(run.began)))
        }
    }
}
