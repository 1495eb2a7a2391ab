import CSeeded
internal import QuloudCore
import Synchronization

/// Reproducible randomness: xoshiro256** filled from one seed. For tests only.
package final class SeededEntropy: Entropy {
    private let state: Mutex<quloud_seeded>

    /// The same seed gives the same bytes in the same order of calls.
    package init(seed: UInt64) {
        // SplitMix64 spreads even a small seed over all four words.
        var words = SplitMix(seed)
        state = Mutex(quloud_seeded(words: (words.next(), words.next(), words.next(), words.next())))
    }

    package func bytes(_ count: Int) -> [UInt8] {
        let count = max(count, 0)
        return [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
            let start = buffer.baseAddress
            state.withLock { quloud_seeded_fill(&$0, start, count) }
            filled = count
        }
    }
}

extension SeededEntropy {
    /// Uniform in `range`, up to a bias too small to matter in a test.
    package func int(in range: Range<Int>) -> Int {
        range.lowerBound + Int(uint64() % UInt64(range.count))
    }
}
