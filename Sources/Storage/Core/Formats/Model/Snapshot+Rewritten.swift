extension SnapshotNotes {
    /// Users' tags cannot contain `@`.
    static let rewriteTag = "rewritten@"

    /// On a backup outside a set that had excludes of its own, which nothing else records.
    package static let excludesTag = "excluding@"

    /// `quloud rewrite` has removed entries from it.
    package var isRewritten: Bool { tags.contains(Self.rewriteTag) }
}

extension Snapshot {
    /// The same without some entries. With none removed, it only has other chunks.
    package func rewritten(as manifest: ChunkRef, roots: [TreePath], without removed: RemovedEntries) -> Snapshot {
        var notes = notes
        if removed.entries > 0, !notes.isRewritten { notes.tags.append(SnapshotNotes.rewriteTag) }
        return Snapshot(
            id: id, number: number, createdAt: createdAt, label: label, host: host, base: base, roots: roots,
            manifest: manifest,
            files: max(files - removed.files, 0), directories: max(directories - removed.directories, 0),
            bytes: max(bytes - removed.bytes, 0), problems: problems, notes: notes)
    }
}

package struct RemovedEntries: Sendable, Equatable {
    /// Of every kind.
    package var entries = 0
    package var files = 0
    package var directories = 0
    package var bytes: Int64 = 0

    package init() {}
}
