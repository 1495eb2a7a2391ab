import QuloudCore

/// Which paths a backup leaves out: of the patterns that match, the last one decides, and what is in a folder that is left
/// out is not even looked at, so that no pattern brings it back.
package struct ExcludeRules: Sendable {
    package enum Verdict: Sendable, Equatable {
        case keep
        case leaveOut
        /// It depends on whether the path is a directory's.
        case ifDirectory
    }

    let patterns: [ExcludePattern]
    private let index: PatternIndex
    private let hasCaseless: Bool

    package init(_ patterns: [ExcludePattern]) {
        self.patterns = patterns
        index = PatternIndex(patterns)
        hasCaseless = patterns.contains(where: \.ignoresCase)
    }

    var isEmpty: Bool { patterns.isEmpty }
    package var sources: [[UInt8]] { patterns.map(\.source) }

    /// - Parameters:
    ///   - path: absolute, of something in `root`, with no folder in between that is left out.
    ///   - isDirectory: nil when that is not known yet.
    /// - Returns: the verdict, and which pattern decided.
    package func verdict(
        on path: SystemPath, in root: SystemPath, isDirectory: Bool?
    ) -> (verdict: Verdict, pattern: Int?) {
        verdict(on: path, from: root.count + 1, isDirectory: isDirectory)
    }

    private func verdict(on path: SystemPath, from start: Int?, isDirectory: Bool?) -> (verdict: Verdict, pattern: Int?)
    {
        let exact = path.allSatisfy { $0 < 0x80 } ? (path, start) : Self.folded(path, start, NameFolding.composed)
        let caseless = hasCaseless ? Self.folded(path, start, NameFolding.caseless) : exact
        var candidates = index.candidates(for: exact.0, from: exact.1)
        if hasCaseless { candidates = (candidates + index.candidates(for: caseless.0, from: caseless.1)).sorted(by: >) }
        for number in candidates {
            let pattern = patterns[number]
            let (path, start) = pattern.ignoresCase ? caseless : exact
            guard pattern.matches(path, from: start) else { continue }
            if pattern.forDirectories {
                guard let isDirectory else { return (.ifDirectory, nil) }
                if !isDirectory { continue }
            }
            return (pattern.isNegated ? .keep : .leaveOut, number)
        }
        return (.keep, nil)
    }

    private static func folded(_ path: SystemPath, _ start: Int?, _ fold: (ArraySlice<UInt8>) -> ArraySlice<UInt8>) -> (
        SystemPath, Int?
    ) {
        guard let start, start <= path.count else { return (Array(fold(path[...])), nil) }
        let head = fold(path[..<start])
        return (Array(head) + fold(path[start...]), head.count)
    }

    /// Whether a path is left out, by itself or with a folder above it.
    /// - Parameter root: the named folder that it is in.
    package func leavesOut(_ path: SystemPath, in root: SystemPath, isDirectory: Bool) -> Bool {
        let ends = path.indices.filter { $0 >= root.count && $0 > 0 && path[$0] == UInt8(ascii: "/") } + [path.count]
        return ends.contains { end in
            verdict(on: Array(path[..<end]), in: root, isDirectory: isDirectory || end < path.count).verdict
                == .leaveOut
        }
    }

    /// The pattern that excludes a named path itself. One that excludes a folder above it is no contradiction: the path is
    /// saved, and the rest of that folder is not.
    /// - Parameter all: named folders, where patterns start.
    package func pattern(leavingOut named: SystemPath, isDirectory: Bool, all: [SystemPath]) -> [UInt8]? {
        let starts: [Int?] = [nil] + all.filter { $0 != named && named.isAt(orBelow: $0) }.map { $0.count + 1 }
        return starts.lazy.compactMap { source(leavingOut: named, from: $0, isDirectory) }.first
    }

    private func source(leavingOut path: SystemPath, from start: Int?, _ isDirectory: Bool) -> [UInt8]? {
        let found = verdict(on: path, from: start, isDirectory: isDirectory)
        return found.verdict == .leaveOut ? found.pattern.map { patterns[$0].source } : nil
    }
}
