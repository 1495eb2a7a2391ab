/// Where a list is cut into chunks. A reader only concatenates them, so the cuts are the writer's choice.
extension SnapshotList {
    /// Doubling it ten times gives the largest chunk.
    private static let smallestStep = SealedChunk.plainSizeMax >> 10
    /// Up to this size, more chunks would cost more than they save.
    private static let uncutMax = 32 << 10
    /// A list with objects is written far more often.
    private static let uncutMaxWithObjects = 8 << 10

    /// A recovery needs every chunk of the list, so a small list is one chunk. A large one is cut to share most chunks
    /// with the list before it.
    /// - Parameter size: of the encoded list.
    package func chunkRanges(ofSize size: Int) -> [Range<Int>] {
        // Such a list needs an index anyway, and that has space for any number of chunks.
        if size > HeadContent.chunksMax * SealedChunk.plainSizeMax {
            return Self.ranges(between: stableCuts(size, step: Self.smallestStep))
        }
        if size > Self.uncutMax || size > Self.uncutMaxWithObjects && snapshots.contains(where: \.isOfObject) {
            for doublings in 0...10 {
                let ranges = Self.ranges(between: stableCuts(size, step: Self.smallestStep << doublings))
                if ranges.count <= HeadContent.chunksMax { return ranges }
            }
        }
        return Self.ranges(between: [0, size])
    }

    /// Separates the sections that only grow from the counts and hashes between them, which change every time.
    private func stableCuts(_ size: Int, step: Int) -> [Int] {
        let countSize = MemoryLayout<UInt32>.size
        let entries = size - CustodyLeaves.encode(custody.tail).count..<size
        let logEnd = entries.lowerBound - countSize
        let logStart = logEnd - custody.log.encoded.count
        let shelf = logStart + MemoryLayout<UInt64>.size + 32 * custody.log.frontier.peaks.count..<logEnd
        let marksEnd = logStart - countSize - ring.count - countSize
        let marks = marksEnd - Self.markSize * history.count..<marksEnd
        let records = 1 + countSize..<marks.lowerBound - countSize
        var cuts = [0, size] + [records, marks, entries].flatMap { Self.cuts(in: $0, step: step) }
        if shelf.count >= step / 2 { cuts += [shelf.lowerBound, shelf.upperBound] }
        return cuts.sorted()
    }

    /// One chunk for each binary digit of the section's length, so a byte is uploaded again only when its chunk doubles.
    private static func cuts(in section: Range<Int>, step: Int) -> [Int] {
        guard section.count >= step else { return [] }
        var cuts = [section.lowerBound]
        var position = section.lowerBound
        var length = SealedChunk.plainSizeMax
        while length >= step {
            if position + length <= section.upperBound {
                position += length
                cuts.append(position)
            } else {
                length /= 2
            }
        }
        return cuts
    }

    private static func ranges(between cuts: [Int]) -> [Range<Int>] {
        zip(cuts, cuts.dropFirst()).flatMap { start, end in
            stride(from: start, to: end, by: SealedChunk.plainSizeMax).map {
                $0..<min($0 + SealedChunk.plainSizeMax, end)
            }
        }
    }
}
