import QuloudCore
import QuloudCrypto
import QuloudOwner

/// Leads the files of a share to chunks that have nothing else in them: those that are there where all of a chunk is shared, and new ones with copies
/// of the rest.
actor SharedContent {
    private let coverage: [ChunkID: ChunkCoverage]
    private let reseals: Bool
    private let stage: SealingStage
    private let plain: PlainChunks
    /// Neighbours share chunks.
    private let opened = Shelf<ChunkID, ArraySlice<UInt8>>(capacity: 4 << 20)
    /// Chunks that were sealed anew as they are.
    private var copies: [ChunkID: ChunkSlot] = [:]
    private var parts: [UInt8] = []
    private var slot = ChunkSlot()
    private static let partsMax = 512 << 10

    /// - Parameters:
    ///   - coverage: what is shared of each chunk.
    ///   - reseals: copies all of it.
    init(
        _ context: OwnerContext, tree: any SourceTree, coverage: [ChunkID: ChunkCoverage], reseals: Bool,
        to stage: SealingStage
    ) {
        (self.coverage, self.reseals, self.stage) = (coverage, reseals, stage)
        plain = PlainChunks(context, tree: tree)
    }

    func item(for record: ManifestRecord) async throws -> ManifestWriter.Item {
        switch record {
        case .file(let path, let attributes, let size, let segments):
            ManifestWriter.Item(
                content: .file(path, attributes, size: size, try await pending(segments), cache: nil))
        case .more(let segments): ManifestWriter.Item(content: .more(try await pending(segments)))
        case .directory, .symlink, .hardLink, .special: ManifestWriter.Item(content: .record(record))
        }
    }

    private func pending(_ segments: [Segment]) async throws -> [PendingSegment] {
        var pending: [PendingSegment] = []
        for segment in segments {
            let (slot, offset) = try await place(segment)
            pending.append(
                PendingSegment(
                    fileOffset: segment.fileOffset, length: segment.length, slot: slot, chunkOffset: offset,
                    digest: segment.digest))
        }
        return pending
    }

    private func place(_ segment: Segment) async throws -> (ChunkSlot, offset: Int) {
        let chunk = segment.chunk
        guard coverage[chunk.id]?.isWhole(chunk.plainSize) == true else { return try await part(segment) }
        guard reseals else { return (ChunkSlot(settled: chunk), segment.chunkOffset) }
        if let known = copies[chunk.id] { return (known, segment.chunkOffset) }
        let copy = ChunkSlot()
        copies[chunk.id] = copy
        try await stage.submit(try await plain.open(chunk), source: [], purpose: .data, into: copy)
        return (copy, segment.chunkOffset)
    }

    private func part(_ segment: Segment) async throws -> (ChunkSlot, offset: Int) {
        let chunk = segment.chunk
        let content = try await opened.value(chunk.id, size: chunk.plainSize) { [plain] in try await plain.open(chunk) }
        let start = content.startIndex + segment.chunkOffset
        if !parts.isEmpty, parts.count + segment.length > Self.partsMax { try await close() }
        let place = (slot, offset: parts.count)
        parts += content[start..<start + segment.length]
        if parts.count >= Self.partsMax { try await close() }
        return place
    }

    /// Nothing that was asked for waits for more from then on.
    func close() async throws {
        guard !parts.isEmpty else { return }
        let full = (parts, slot)
        (parts, slot) = ([], ChunkSlot())
        try await stage.submit(full.0[...], source: [], purpose: .data, into: full.1)
    }
}
