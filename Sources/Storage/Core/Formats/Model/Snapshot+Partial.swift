extension SnapshotNotes {
    /// No set that a user names has an `@`.
    private static let partialPrefix = "partial@"

    /// The set's name as it is stored and reported. A partial snapshot has a reserved one, so that earlier releases and
    /// users' programs never take it for a backup of the set.
    package var storedSet: String {
        get { isPartial ? Self.partialPrefix + set : set }
        set {
            let prefix = Self.partialPrefix.utf8
            isPartial = newValue.utf8.starts(with: prefix)
            self.set = isPartial ? String(decoding: newValue.utf8.dropFirst(prefix.count), as: UTF8.self) : newValue
        }
    }

    package init(storedSet: String, tags: [String] = [], isPinned: Bool = false) {
        self.init(isPinned: isPinned)
        (self.storedSet, storedTags) = (storedSet, tags)
    }
}

extension Snapshot {
    /// Whether this makes a partial snapshot needless. A much smaller one does not: the source may have been lost since.
    package func replaces(_ other: Snapshot) -> Bool {
        guard other.notes.isPartial, !other.notes.isPinned, notes.importMark == nil, other.series == series else {
            return false
        }
        let share = notes.isPartial ? 1 : 0.9
        return Double(files) >= share * Double(other.files) && Double(bytes) >= share * Double(other.bytes)
    }
}

extension [Snapshot] {
    package var complete: [Snapshot] { filter { !$0.notes.isPartial } }
    package var partial: [Snapshot] { filter(\.notes.isPartial) }

    /// The complete snapshots, and the partial ones of series that have no other.
    package var bestOfEachSeries: [Snapshot] {
        let finished = Set(complete.map(\.series))
        return filter { !$0.notes.isPartial || !finished.contains($0.series) }
    }
}
