import QuloudCore

/// Stands for a path in a set that may grow to millions, in a tenth of the memory.
///
/// It is a 64-bit hash under the process's random key, so a million lookups among a million marks confuse two paths about once
/// in 20 million runs. Use it only where that would lose no data.
struct PathMark: Hashable, Sendable {
    private let hash: Int

    init(_ path: TreePath) { hash = path.hashValue }
}
