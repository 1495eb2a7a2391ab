import QuloudCrypto

/// A run of a file's bytes, and where in which chunk they are. Bytes between segments are holes.
package struct Segment: Sendable, Equatable {
    package let fileOffset: Int64
    package let length: Int
    package let chunk: ChunkRef
    package let chunkOffset: Int
    /// SHA-256 of these bytes, by which a restore finds out that they are there already.
    package let digest: Bytes32

    package init(fileOffset: Int64, length: Int, chunk: ChunkRef, chunkOffset: Int, digest: Bytes32) {
        self.fileOffset = fileOffset
        self.length = length
        self.chunk = chunk
        self.chunkOffset = chunkOffset
        self.digest = digest
    }

    /// Whether both have the same bytes at the same place of a file, in whichever chunks.
    package func hasContent(of other: Segment) -> Bool {
        fileOffset == other.fileOffset && length == other.length && digest == other.digest
    }
}

/// The encoding of segments, the same in manifests and in the owner's cache of files.
package enum FileContent {
    /// Bytes of a segment.
    package static let segmentCount = 8 + 4 + WireWriter.refCount + 4 + 32

    package static func encode(_ segments: [Segment]) -> [UInt8] {
        var writer = WireWriter(capacity: segments.count * segmentCount)
        for segment in segments { writer.put(segment) }
        return writer.bytes
    }

    package static func decode(_ bytes: [UInt8]) throws(WireError) -> [Segment] {
        var reader = WireReader(bytes)
        var segments: [Segment] = []
        segments.reserveCapacity(bytes.count / segmentCount)
        while reader.remaining > 0 { segments.append(try reader.segment()) }
        return segments
    }
}

extension WireWriter {
    /// Bytes of a reference.
    static let refCount = 32 + 8 + 32 + 4 + 4

    package mutating func put(_ ref: ChunkRef) {
        put(ref.id)
        put(ref.epoch.value)
        put(ref.contentKey)
        put(ref.plainSize, as: UInt32.self)
        put(ref.sealedSize, as: UInt32.self)
    }

    mutating func put(_ segment: Segment) {
        put(segment.fileOffset)
        put(segment.length, as: UInt32.self)
        put(segment.chunk)
        put(segment.chunkOffset, as: UInt32.self)
        put(segment.digest)
    }
}

extension WireReader {
    package mutating func ref() throws(WireError) -> ChunkRef {
        let ref = ChunkRef(
            id: try id(), epoch: EpochID(try integer()), contentKey: try bytes32(),
            plainSize: Int(try integer(UInt32.self)), sealedSize: Int(try integer(UInt32.self)))
        guard ref.plainSize <= SealedChunk.plainSizeMax, (1...Limits.sealedChunkSizeMax).contains(ref.sealedSize) else {
            throw .outOfRange("chunk size")
        }
        return ref
    }

    mutating func segment() throws(WireError) -> Segment {
        let offset = try integer(Int64.self)
        let length = Int(try integer(UInt32.self))
        let chunk = try ref()
        let chunkOffset = Int(try integer(UInt32.self))
        let digest = try bytes32()
        guard offset >= 0, !offset.addingReportingOverflow(Int64(length)).overflow,
            chunkOffset + length <= chunk.plainSize
        else { throw .outOfRange("segment") }
        return Segment(
            fileOffset: offset, length: length, chunk: chunk, chunkOffset: chunkOffset, digest: digest)
    }
}

extension ChunkRef {
    /// References one behind the other, as databases keep them.
    package static func encode(_ refs: [ChunkRef]) -> [UInt8] {
        var writer = WireWriter(capacity: refs.count * WireWriter.refCount)
        for ref in refs { writer.put(ref) }
        return writer.bytes
    }

    package static func decode(_ bytes: [UInt8]) throws(WireError) -> [ChunkRef] {
        var reader = WireReader(bytes)
        var refs: [ChunkRef] = []
        while reader.remaining > 0 { refs.append(try reader.ref()) }
        return refs
    }
}
