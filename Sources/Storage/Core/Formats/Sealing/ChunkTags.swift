import QuloudCrypto

/// The end of a sealed chunk: a number for each block of what is before it, by which its owner checks proofs.
enum ChunkTags {
    private static let tagSize = 8

    static func count(forBody size: Int) -> Int { (size + BlockSums.blockSize - 1) / BlockSums.blockSize }

    static func count(forSealed size: Int) -> Int {
        let whole = BlockSums.blockSize + tagSize
        return (size + whole - 1) / whole
    }

    static func append(_ tags: [UInt64], to sealed: inout [UInt8]) {
        for tag in tags { withUnsafeBytes(of: tag.bigEndian) { sealed.append(contentsOf: $0) } }
    }

    /// What the tags are of, and the tags as they lie there; nil when it is too short to have any.
    static func split(
        _ sealed: UnsafeRawBufferPointer
    ) -> (body: UnsafeRawBufferPointer, tags: UnsafeRawBufferPointer)? {
        let size = tagSize * count(forSealed: sealed.count)
        guard sealed.count > size else { return nil }
        let body = UnsafeRawBufferPointer(rebasing: sealed.dropLast(size))
        guard count(forBody: body.count) * tagSize == size else { return nil }
        return (body, UnsafeRawBufferPointer(rebasing: sealed.suffix(size)))
    }
}
