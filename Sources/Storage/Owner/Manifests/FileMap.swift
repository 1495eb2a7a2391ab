import QuloudCore

/// Where in a manifest the content of one file is told, as far as somebody has looked.
struct FileMap: Sendable {
    let size: Int64
    /// The records that tell it, each with the offset of its first byte; in order.
    private(set) var pieces: [(offset: Int64, place: ManifestIndex.Place)] = []
    private var next: ManifestIndex.Place?
    /// Whether the file's own record has been read. It may have no segments, so `pieces` does not tell.
    private var hasBegun = false
    /// Behind what was read last.
    var end: Int64 = 0

    init(size: Int64, at place: ManifestIndex.Place) {
        self.size = size
        next = place
    }

    /// The segments that hold bytes from `offset` on, up to `end` or some more.
    mutating func segments(from offset: Int64, to end: Int64, in manifest: ManifestIndex) async throws -> [Segment] {
        while let place = next, pieces.last.map({ $0.offset < end }) ?? true {
            guard let record = try await manifest.record(at: place), !hasBegun || record.path == nil else {
                next = nil
                break
            }
            hasBegun = true
            if let first = record.segments.first { pieces.append((first.fileOffset, place)) }
            next = try await manifest.next(place)
        }
        var segments: [Segment] = []
        let start = pieces.lastIndex { $0.offset <= offset } ?? 0
        for piece in pieces[start...] where piece.offset < end {
            segments += try await manifest.record(at: piece.place)?.segments ?? []
        }
        return segments.filter { $0.fileOffset + Int64($0.length) > offset }
    }
}
