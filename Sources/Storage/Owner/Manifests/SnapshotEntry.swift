import QuloudCore

/// An entry of a snapshot as a restore creates it. All views (`ls`, `find`, `diff`, `dump`, `mount`) show this model,
/// so a hard link has the attributes and content of its file in each of them.
package struct SnapshotEntry: Sendable, Equatable {
    package enum Kind: Sendable, Equatable {
        case file, directory
        case symlink(target: [UInt8])
        case special(SpecialFile)
    }

    package private(set) var path: TreePath
    package let kind: Kind
    package let attributes: EntryAttributes
    /// The size of a regular file; 0 for other kinds.
    package let size: Int64
    /// The record that describes it: for a hard link, that of the file's first name.
    let record: ManifestRecord

    /// Nil for records that do not describe an entry by themselves.
    init?(_ record: ManifestRecord) {
        switch record {
        case .directory(let name, let saved): (path, kind, attributes, size) = (name, .directory, saved, 0)
        case .file(let name, let saved, let count, _): (path, kind, attributes, size) = (name, .file, saved, count)
        case .symlink(let name, let saved, let target):
            (path, kind, attributes, size) = (name, .symlink(target: target), saved, 0)
        case .special(let name, let saved, let special):
            (path, kind, attributes, size) = (name, .special(special), saved, 0)
        case .hardLink, .more: return nil
        }
        self.record = record
    }

    /// For a hard link, the first name of the same file.
    package var original: TreePath? { record.path == path ? nil : record.path }

    /// Compares digests, not chunks: a backup may move an unchanged file to another bundle.
    func isSameVersion(as other: SnapshotEntry) -> Bool {
        guard path == other.path, original == other.original, kind == other.kind else { return false }
        guard size == other.size, attributes == other.attributes else { return false }
        return record.segments.elementsEqual(other.record.segments) { $0.hasContent(of: $1) }
    }

    /// The same file under another name.
    func linked(as name: TreePath) -> SnapshotEntry {
        var link = self
        link.path = name
        return link
    }
}

/// An entry, and the place in the manifest where its content begins.
struct IndexedEntry: Sendable {
    let entry: SnapshotEntry
    let place: ManifestIndex.Place
}

extension ManifestIndex {
    /// The entry that a record describes; nil for a record that continues a file.
    func entry(_ record: ManifestRecord, at place: Place) async throws -> IndexedEntry? {
        guard case .hardLink(let path, let original) = record else {
            return SnapshotEntry(record).map { IndexedEntry(entry: $0, place: place) }
        }
        let start = try await first { $0 >= original }
        guard let file = try await self.record(at: start).flatMap(SnapshotEntry.init), file.path == original,
            file.kind == .file
        else { throw ManifestError.damaged }
        return IndexedEntry(entry: file.linked(as: path), place: start)
    }

    /// Nil when the snapshot has no such path.
    func entry(at path: TreePath) async throws -> IndexedEntry? {
        let place = try await first { $0 >= path }
        guard let record = try await record(at: place), record.path == path else { return nil }
        return try await entry(record, at: place)
    }
}
