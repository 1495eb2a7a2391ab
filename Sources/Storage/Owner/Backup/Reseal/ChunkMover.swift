import QuloudCore
import QuloudCrypto

/// Has the chunks of a manifest sealed anew, each once, and leads its records to them.
actor ChunkMover {
    struct Counts: Sendable {
        var chunks = 0
        var missing = 0
    }

    private let context: OwnerContext
    private let earlier: Set<EpochID>
    private let stage: SealingStage
    private let plain: PlainChunks
    /// Neighbours in a manifest share chunks.
    private var slots: [ChunkID: ChunkSlot] = [:]
    private var moved: [ChunkID: ChunkSlot] = [:]
    private(set) var counts = Counts()

    private static let remembered = 4096
    private static let batch = 256

    /// - Parameter earlier: the epochs whose chunks are moved.
    init(_ context: OwnerContext, tree: any SourceTree, from earlier: Set<EpochID>, stage: SealingStage) {
        self.context = context
        self.earlier = earlier
        self.stage = stage
        plain = PlainChunks(context, tree: tree)
    }

    func item(for record: ManifestRecord) async throws -> ManifestWriter.Item {
        switch record {
        case .file(let path, let attributes, let size, let segments):
            ManifestWriter.Item(
                content: .file(path, attributes, size: size, try await segments.asyncMap(pending), cache: nil))
        case .more(let segments): ManifestWriter.Item(content: .more(try await segments.asyncMap(pending)))
        case .directory, .symlink, .hardLink, .special: ManifestWriter.Item(content: .record(record))
        }
    }

    private func pending(_ segment: Segment) async throws -> PendingSegment {
        PendingSegment(
            fileOffset: segment.fileOffset, length: segment.length, slot: try await slot(for: segment.chunk),
            chunkOffset: segment.chunkOffset, digest: segment.digest)
    }

    private func slot(for ref: ChunkRef) async throws -> ChunkSlot {
        guard earlier.contains(ref.epoch) else { return ChunkSlot(settled: ref) }
        if let known = slots[ref.id] { return known }
        if slots.count >= Self.remembered { slots = [:] }
        let slot = try await move(ref)
        slots[ref.id] = slot
        return slot
    }

    private func move(_ ref: ChunkRef) async throws -> ChunkSlot {
        if let next = try await context.catalog.successor(of: ref.id, outside: earlier), next.isThere,
            next.reach.covers(context.settings.reach)
        {
            return ChunkSlot(settled: next.ref)
        }
        let plaintext: ArraySlice<UInt8>
        do {
            plaintext = try await plain.open(ref)
        } catch is ChunkUnavailable {
            counts.missing += 1
            return ChunkSlot(settled: ref)
        }
        let slot = try await stage.submit(
            plaintext, source: try await context.catalog.source(of: ref.id), purpose: .data)
        counts.chunks += 1
        moved[ref.id] = slot
        if moved.count >= Self.batch { try await noteSuccessors() }
        return slot
    }

    /// An interruption costs no more than what was not noted yet.
    func noteSuccessors() async throws {
        let sealed = moved.compactMapValues { $0.current?.ref.id }
        for chunk in sealed.keys { moved[chunk] = nil }
        if !sealed.isEmpty { try await context.catalog.noteSuccessors(sealed) }
    }
}

extension Array {
    fileprivate func asyncMap<Value>(_ make: (Element) async throws -> Value) async throws -> [Value] {
        var values: [Value] = []
        values.reserveCapacity(count)
        for element in self { values.append(try await make(element)) }
        return values
    }
}
