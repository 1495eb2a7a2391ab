import QuloudCore

/// How much of a bundle the files of the file cache still use.
struct BundleUse: Sendable, Equatable {
    let size: Int
    /// Bytes that files of any backup set refer to.
    var live = 0
    /// Of those, the bytes that this backup can move.
    var movable = 0
}

/// Decides which bundles a backup empties. One surviving file keeps a whole bundle from being pruned, so the survivors
/// of mostly dead bundles are uploaded again in new ones.
enum RebundleRule {
    /// What is worth a move for 100 changed bytes. Manifests and padding take the rest of half a byte per byte.
    private static let creditPercent: Int64 = 42
    /// A file that is rewritten within this time will probably be rewritten again soon.
    private static let shortLife: Duration = .seconds(30 * 86_400)

    /// The bytes that may move because so many bytes of small files have changed.
    static func credit(forChanged bytes: Int64) -> Int64 { bytes * creditPercent / 100 }

    /// A move takes space until the next prune, so it gets only a small share of a destination that is nearly full.
    /// - Parameter rooms: the free bytes of the destinations that have told them.
    static func usable(_ credit: Int64, rooms: [Int64]) -> Int64 { min(credit, (rooms.min() ?? .max) / 8) }

    /// - Parameter age: of the version that a changed file replaces.
    static func lifespan(afterVersionOf age: Duration) -> BundleBuilder.Lifespan { age < shortLife ? .short : .long }

    /// The bundles that are less than half alive, the emptiest first, as far as the credit pays for all their survivors.
    /// - Parameter gainMin: the dead bytes below which no new chunk is worth making.
    static func bundlesToEmpty(_ bundles: [ChunkID: BundleUse], credit: Int64, gainMin: Int) -> Set<ChunkID> {
        let sparse = bundles.filter { $0.value.movable > 0 && 2 * $0.value.live < $0.value.size }
        let emptiestFirst = sparse.sorted { one, other in
            (one.value.live * other.value.size, one.key) < (other.value.live * one.value.size, other.key)
        }
        var chosen: Set<ChunkID> = []
        var left = credit
        var gain = 0
        for (id, use) in emptiestFirst {
            guard use.movable <= left else { break }
            left -= Int64(use.movable)
            gain += use.size - use.live
            chosen.insert(id)
        }
        return gain >= gainMin ? chosen : []
    }
}
