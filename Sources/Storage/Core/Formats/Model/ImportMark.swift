/// Marks a snapshot that another program made, and names it there. Stored as a tag, like `ShrinkMark`.
package struct ImportMark: Hashable, Sendable {
    package let tag: String
    private static let prefix = "imported@"

    package init(program: String, id: String) { tag = "\(Self.prefix)\(program):\(id.prefix(32))" }

    package init?(tag: String) {
        guard tag.hasPrefix(Self.prefix) else { return nil }
        self.tag = tag
    }
}

extension SnapshotNotes {
    package var importMark: ImportMark? { tags.lazy.compactMap(ImportMark.init).first }
}

extension [Snapshot] {
    /// Adds or replaces snapshots in a list that is in the order of the history, and keeps that order.
    package mutating func addInHistoryOrder(_ added: [Snapshot]) {
        if added.count == 1, let new = added.first, new.notes.importMark == nil,
            indices.allSatisfy({
                self[$0].number < new.number && self[$0].id != new.id && self[$0].notes.importMark == nil
            })
        {
            return append(new)
        }
        let replaced = Set(added.map(\.id))
        self = (filter { !replaced.contains($0.id) } + added).inHistoryOrder
    }

    /// The order of the history. Snapshots of Quloud's own go by their numbers, because clocks may jump. An imported one
    /// gets a high number, so it goes by its time instead; but never behind the newest own snapshot, or that of its set.
    package var inHistoryOrder: [Snapshot] {
        let numbered = sorted { ($0.number, $0.id) < ($1.number, $1.id) }
        let own = numbered.filter { $0.notes.importMark == nil }
        guard own.count < count else { return numbered }
        var newest: [String: Int] = [:]
        for (index, snapshot) in own.enumerated() { newest[snapshot.notes.set] = index }
        var before: [Int: [Snapshot]] = [:]
        var place = 0
        let imported = numbered.filter { $0.notes.importMark != nil }
        for snapshot in imported.sorted(by: { ($0.createdAt, $0.number) < ($1.createdAt, $1.number) }) {
            while place < own.count - 1, own[place].createdAt <= snapshot.createdAt { place += 1 }
            before[Swift.min(place, newest[snapshot.notes.set] ?? place), default: []].append(snapshot)
        }
        return own.isEmpty ? before[0, default: []] : own.indices.flatMap { before[$0, default: []] + [own[$0]] }
    }
}
