import QuloudCore
import QuloudCrypto

/// Which ranges of a database's last version may be taken over. Chunks of which less than half is still in use are left behind, so that what was
/// changed here and there does not keep old chunks for ever.
struct PageReuse: Sendable {
    /// In the order of the file.
    private let segments: [Segment]
    /// What they cover without a gap.
    private var covered: [Range<Int64>] = []
    /// Which of `covered` was looked at last.
    private var position = 0
    /// What is kept of the segment `next`, and not yet among `kept`.
    private var part = Part()
    private var next = 0
    private var kept: [PendingSegment] = []
    /// Of the segment with that number.
    private var slot: (number: Int, slot: ChunkSlot)?

    private struct Part {
        var start: Int64 = 0
        /// As they were read: they are copied only where a part is of several.
        var slices: [ArraySlice<UInt8>] = []
        var count = 0
        var end: Int64 { start + Int64(count) }

        mutating func take(_ bytes: ArraySlice<UInt8>) {
            slices.append(bytes)
            count += bytes.count
        }

        var digest: Bytes32 {
            guard slices.count > 1 else { return slices[0].withUnsafeBytes { SHA256.tree($0) } }
            var bytes: [UInt8] = []
            bytes.reserveCapacity(count)
            for slice in slices { bytes += slice }
            return SHA256.tree(bytes)
        }
    }

    init(_ earlier: [Segment]) {
        var used: [ChunkID: Int] = [:]
        for segment in earlier { used[segment.chunk.id, default: 0] += segment.length }
        segments = earlier.filter { 2 * used[$0.chunk.id, default: 0] >= $0.chunk.plainSize }
            .sorted { $0.fileOffset < $1.fileOffset }
        for segment in segments { covered.join(segment.range) }
    }

    /// Whether all of `range` is there. Ranges are asked for in ascending order.
    mutating func has(_ range: Range<Int64>) -> Bool {
        while position < covered.count, covered[position].upperBound <= range.lowerBound { position += 1 }
        guard position < covered.count else { return false }
        return covered[position].lowerBound <= range.lowerBound && covered[position].upperBound >= range.upperBound
    }

    /// Takes over what `has` said to be there. In ascending order.
    mutating func keep(_ bytes: ArraySlice<UInt8>, at offset: Int64) {
        var (bytes, offset) = (bytes, offset)
        while !bytes.isEmpty {
            while segments[next].range.upperBound <= offset {
                finish()
                next += 1
            }
            if part.end != offset { finish() }
            if part.count == 0 { part.start = offset }
            let count = min(bytes.count, Int(segments[next].range.upperBound - offset))
            part.take(bytes.prefix(count))
            bytes = bytes.dropFirst(count)
            offset += Int64(count)
        }
    }

    /// What was kept, in the chunks that have it already.
    consuming func runs() -> [PendingSegment] {
        finish()
        return kept
    }

    private mutating func finish() {
        guard part.count > 0 else { return }
        let segment = segments[next]
        let slot = slot(of: segment)
        kept.append(
            PendingSegment(
                fileOffset: part.start, length: part.count, slot: slot,
                chunkOffset: segment.chunkOffset + Int(part.start - segment.fileOffset),
                digest: part.count == segment.length ? segment.digest : part.digest))
        part = Part()
    }

    /// One for all parts of the same segment.
    private mutating func slot(of segment: Segment) -> ChunkSlot {
        if let slot, slot.number == next { return slot.slot }
        let made = ChunkSlot()
        made.fulfil(.success(SealedPlace(ref: segment.chunk, digest: segment.digest)))
        slot = (next, made)
        return made
    }
}
