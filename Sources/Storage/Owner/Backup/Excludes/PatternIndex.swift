import QuloudCore

/// Finds the exclude patterns that could match a path without trying them all.
///
/// Each glob is filed under the literal bytes that it begins or ends with, whichever are more. Only globs with
/// wildcards at both ends are tried on every path.
struct PatternIndex: Sendable {
    /// Pattern numbers by the hash of a key. A collision only adds a candidate.
    private struct Table {
        private static let seed: UInt64 = 0xcbf2_9ce4_8422_2325
        private var patterns: [UInt64: [Int]] = [:]
        /// Whether there is a key of each length.
        private var hasLength: [Bool] = []

        /// FNV-1a, which gives the hash of every prefix on the way.
        private static func hash(_ hash: UInt64, _ byte: UInt8) -> UInt64 { (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }

        mutating func insert(_ pattern: Int, key: [UInt8]) {
            patterns[key.reduce(Self.seed, Self.hash), default: []].append(pattern)
            hasLength += repeatElement(false, count: max(0, key.count + 1 - hasLength.count))
            hasLength[key.count] = true
        }

        /// Adds the patterns whose keys `text` begins with.
        func find(_ text: some Sequence<UInt8>, into found: inout [Int]) {
            var (hash, bytes) = (Self.seed, text.makeIterator())
            for isUsed in hasLength {
                if isUsed, let numbers = patterns[hash] { found += numbers }
                guard let byte = bytes.next() else { return }
                hash = Self.hash(hash, byte)
            }
        }
    }

    private var names = Table()
    private var paths = Table()
    /// Keys are reversed. A name ends as its path does, so one table serves both.
    private var endings = Table()

    init(_ patterns: [ExcludePattern]) {
        for (number, pattern) in patterns.enumerated() {
            for glob in pattern.globs {
                let (beginning, ending) = glob.literalEnds
                if ending.count > beginning.count {
                    endings.insert(number, key: ending.reversed())
                } else if pattern.isForNames {
                    names.insert(number, key: beginning)
                } else {
                    paths.insert(number, key: beginning)
                }
            }
        }
    }

    /// Numbers of the patterns worth trying, the last one first. The parameters are those of `ExcludePattern.matches`.
    func candidates(for path: SystemPath, from start: Int?) -> [Int] {
        var found: [Int] = []
        names.find(path[((path.lastIndex(of: UInt8(ascii: "/")) ?? -1) + 1)...], into: &found)
        paths.find(path.dropFirst(), into: &found)
        if let start, start <= path.count { paths.find(path[start...], into: &found) }
        endings.find(path.reversed(), into: &found)
        return found.sorted(by: >)
    }
}
