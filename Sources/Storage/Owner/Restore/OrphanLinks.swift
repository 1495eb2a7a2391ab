import QuloudCore

/// Hard links whose originals are not restored, by original. The first name gets the content, in a further pass over the manifest.
///
/// A folder may consist of such links alone, as one generation of rsnapshot does. So each pass takes a limited range of
/// originals, with all their names.
struct OrphanLinks: Sendable {
    private(set) var names: [TreePath: [TreePath]] = [:]
    private let countMax: Int
    private var count = 0
    /// The first original of this pass, and that of the next.
    private let start: TreePath
    private var end: TreePath?

    init(countMax: Int = 65_536, from start: TreePath = .base) { (self.countMax, self.start) = (countMax, start) }

    /// The empty list for the next pass; nil if this one has all that remain.
    var next: OrphanLinks? { end.map { OrphanLinks(countMax: countMax, from: $0) } }

    func covers(_ original: TreePath) -> Bool { original >= start && end.map { original < $0 } ?? true }

    mutating func add(_ name: TreePath, of original: TreePath) {
        guard covers(original) else { return }
        names[original, default: []].append(name)
        count += 1
        guard count > countMax, names.count > 1 else { return }
        let later = names.keys.sorted().suffix(max(1, names.count / 4))
        for original in later { count -= names.removeValue(forKey: original)?.count ?? 0 }
        end = later.first
    }
}
