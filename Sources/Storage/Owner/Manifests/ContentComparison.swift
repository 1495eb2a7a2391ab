import QuloudCore
import QuloudCrypto

/// Compares what lies at a place with what a manifest says of a file, run by run. Sizes and times decide nothing: every byte is
/// read and hashed, holes included.
struct ContentComparison: Sendable {
    let file: any SourceFile
    /// Where data lies, as long as it is of use.
    private var ranges: [Range<Int64>]?
    /// What comes before was compared.
    private var position: Int64 = 0
    /// What is read of a hole at a time.
    private static let stride = 1 << 20

    init(_ file: any SourceFile) { self.file = file }

    /// True when the bytes of a segment are there, at their place.
    func has(_ segment: Segment) async -> Bool { await bytes(of: segment) != nil }

    /// The bytes of a segment, if they are there.
    func bytes(of segment: Segment) async -> [UInt8]? {
        guard segment.length <= SealedChunk.plainSizeMax,
            let bytes = try? await file.read(at: segment.fileOffset, count: segment.length),
            bytes.count == segment.length,
            SHA256.tree(bytes) == segment.digest
        else { return nil }
        return bytes
    }

    /// Where something else than zeros lies between what was asked for before and `next`; the next question is about what comes
    /// after `end`. What cannot be read counts.
    mutating func data(upTo next: Int64, thenAt end: Int64) async -> [Range<Int64>] {
        defer { position = max(position, end) }
        guard next > position else { return next == position ? [] : [next..<position] }
        let gap = position..<next
        if ranges == nil { ranges = try? await file.dataRanges() }
        guard let ranges else { return [gap] }
        var found: [Range<Int64>] = []
        for range in ranges[Self.first(of: ranges, endingAfter: position)...].prefix(while: { $0.lowerBound < next }) {
            let piece = range.clamped(to: gap)
            if !(await isZero(piece)) { found.append(piece) }
        }
        return found
    }

    /// The same for one range, wherever the last question ended.
    mutating func data(from start: Int64, upTo end: Int64) async -> [Range<Int64>] {
        position = min(start, end)
        return await data(upTo: end, thenAt: end)
    }

    /// By halving: a disk image may have a million holes.
    private static func first(of ranges: [Range<Int64>], endingAfter offset: Int64) -> Int {
        var (low, high) = (0, ranges.count)
        while low < high {
            let middle = (low + high) / 2
            if ranges[middle].upperBound > offset { high = middle } else { low = middle + 1 }
        }
        return low
    }

    private func isZero(_ piece: Range<Int64>) async -> Bool {
        var offset = piece.lowerBound
        while offset < piece.upperBound {
            let count = Int(min(piece.upperBound - offset, Int64(Self.stride)))
            guard let bytes = try? await file.read(at: offset, count: count) else { return false }
            // Beyond the end of the file there is nothing.
            guard !bytes.isEmpty else { return true }
            guard bytes.allSatisfy({ $0 == 0 }) else { return false }
            offset += Int64(bytes.count)
        }
        return true
    }
}
