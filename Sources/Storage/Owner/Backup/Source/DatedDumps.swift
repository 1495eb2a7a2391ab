import QuloudCore

/// Follows dumps whose names change with the date, as if they had one name.
struct DatedDumps: Sendable {
    /// A path without the digits in its last name.
    private typealias Stem = [UInt8]

    /// Of the files that the command has just written.
    private var largest: [Stem: Int64] = [:]
    private var newestEarlier: [Stem: (seconds: Int64, size: Int64)] = [:]
    private var earlierPaths: Set<TreePath> = []

    private static let stemsMax = 10_000

    private static func stem(of path: TreePath) -> Stem? {
        let letters = path.name.filter { !(UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
        return letters.count < path.name.count ? path.parent.bytes + [0] + letters : nil
    }

    mutating func add(written path: TreePath, size: Int64) {
        guard let stem = Self.stem(of: path), largest[stem] != nil || largest.count < Self.stemsMax else { return }
        largest[stem] = max(largest[stem] ?? 0, size)
    }

    /// Keeps only what concerns these paths, before the earlier snapshot is read.
    mutating func narrow(to paths: Set<TreePath>) {
        largest = Dictionary(paths.compactMap(Self.stem).map { ($0, largest[$0] ?? 0) }, uniquingKeysWith: max)
    }

    mutating func add(earlier path: TreePath, size: Int64, seconds: Int64, isAsked: Bool) {
        guard !largest.isEmpty, let stem = Self.stem(of: path), largest[stem] != nil else { return }
        if isAsked { earlierPaths.insert(path) }
        if seconds >= newestEarlier[stem]?.seconds ?? .min { newestEarlier[stem] = (seconds, size) }
    }

    /// From the last dump under another name to the one just written; nil if there is none.
    func change(at path: TreePath) -> ContentChange? {
        guard !earlierPaths.contains(path), let stem = Self.stem(of: path), let old = newestEarlier[stem] else {
            return nil
        }
        let before = ContentAmount(files: 1, bytes: old.size)
        return ContentChange(
            before: before, after: ContentAmount(files: 1, bytes: largest[stem] ?? 0), vanished: before,
            isDated: true)
    }
}
