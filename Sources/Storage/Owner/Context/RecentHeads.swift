import QuloudCore
import Synchronization

/// The heads that this process signed last. The catalog keeps only the newest, and holders may be a few behind.
final class RecentHeads: Sendable {
    private static let countMax = 32
    private let heads = Mutex<[HeadRecord]>([])

    /// Oldest first.
    var all: [HeadRecord] { heads.withLock { $0 } }

    func note(_ head: HeadRecord) {
        heads.withLock { $0 = $0.suffix(Self.countMax - 1) + [head] }
    }
}
