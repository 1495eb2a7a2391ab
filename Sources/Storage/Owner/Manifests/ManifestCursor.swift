import QuloudCore

/// A position in a manifest that moves forward record by record.
struct ManifestCursor: Sendable {
    let index: ManifestIndex
    private(set) var place: ManifestIndex.Place
    private var part: ManifestPart?
    private var record: ManifestRecord?

    init(_ index: ManifestIndex, at place: ManifestIndex.Place = ManifestIndex.Place(part: 0, record: 0)) {
        (self.index, self.place) = (index, place)
    }

    /// The record at the cursor; nil at the end of the manifest.
    mutating func current() async throws -> ManifestRecord? {
        while record == nil, place.part < index.parts {
            if part == nil { part = try await index.part(place.part) }
            if let part, place.record < part.count { record = try part.record(place.record) } else { skipPart() }
        }
        return record
    }

    mutating func advance() {
        record = nil
        place.record += 1
        if let part, place.record >= part.count { skipPart() }
    }

    /// Moves to the start of the next part without loading it.
    mutating func skipPart() {
        (part, record) = (nil, nil)
        place = ManifestIndex.Place(part: place.part + 1, record: 0)
    }

    /// The next entry, with hard links resolved; nil at the end of the manifest.
    mutating func nextEntry() async throws -> IndexedEntry? {
        while let record = try await current() {
            let found = try await index.entry(record, at: place)
            advance()
            if let found { return found }
        }
        return nil
    }
}

/// The segments of one file in order, a record at a time.
struct SegmentCursor: Sendable {
    private var first: [Segment]?
    /// Nil once the file's last segment has been read.
    private var rest: ManifestCursor?

    init(_ file: IndexedEntry, in index: ManifestIndex) {
        let segments = file.entry.record.segments
        first = segments
        guard segments.last?.range.upperBound ?? 0 < file.entry.size else { return }
        rest = ManifestCursor(index, at: file.place)
        rest?.advance()
    }

    /// Nil after the last segment; never empty.
    mutating func next() async throws -> [Segment]? {
        defer { first = nil }
        if let first, !first.isEmpty { return first }
        while case .more(let segments)? = try await rest?.current() {
            rest?.advance()
            if !segments.isEmpty { return segments }
        }
        rest = nil
        return nil
    }
}
