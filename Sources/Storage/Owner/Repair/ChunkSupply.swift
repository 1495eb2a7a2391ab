import QuloudCore
import QuloudZstd

/// Gets the bytes of chunks that are to be uploaded again: from the unchanged files, or else from a replica.
actor ChunkSupply {
    nonisolated let resealer: SourceResealer
    /// What was downloaded.
    private(set) var fetchedBytes: Int64 = 0
    private let context: OwnerContext
    private let fetcher: ChunkFetcher
    private let observer: Observer
    /// A search for a chunk has failed.
    private var hasMissed = false
    private var reported: Set<ChunkID> = []
    private var page: [CatalogChunk] = []
    /// Of `page`; nil until it is needed.
    private var absent: Set<ChunkID>?

    init(_ context: OwnerContext, tree: any SourceTree, observer: @escaping Observer) {
        self.context = context
        self.observer = observer
        resealer = SourceResealer(context, tree: tree)
        fetcher = ChunkFetcher(context)
    }

    /// Names the chunks that may be asked for next.
    func expect(_ page: [CatalogChunk]) { (self.page, absent) = (page, nil) }

    /// Nil if nothing within reach has it.
    func forStore(_ chunk: CatalogChunk) async throws -> [UInt8]? {
        if let remade = try await resealer.sealed(chunk) { return remade }
        let hasSource = context.stores.attached.contains { $0.store.role == nil }
        guard try await context.areWithinReach([chunk]) || hasSource else { return nil }
        do {
            return try await download(chunk)
        } catch is FabricError {
            try Task.checkCancellation()
            return nil
        }
    }

    /// Nil if it cannot be had. That is reported as a loss, unless an own store may have it.
    func forPeers(_ chunk: CatalogChunk) async throws -> [UInt8]? {
        if let place = chunk.piece { return try await piece(chunk, place) }
        let remade = try await resealer.remade(chunk)
        if case .same(let sealed) = remade { return sealed }
        if let fetched = try await download(chunk) { return fetched }
        if chunk.storeCopies == 0, reported.insert(chunk.id).inserted { observer(.note(Self.loss(of: chunk, remade))) }
        return nil
    }

    /// The first miss has waited for every holder. After it, a chunk is searched for only if some holder may have it.
    private func download(_ chunk: CatalogChunk) async throws -> [UInt8]? {
        if hasMissed {
            if absent == nil { absent = try await AbsentChunks(context: context).find(in: page) }
            if absent?.contains(chunk.id) == true { return nil }
        }
        do {
            let fetched = try await fetcher.sealed(chunk.handle).bytes
            fetchedBytes += Int64(fetched.count)
            return fetched
        } catch is ChunkUnavailable {
            hasMissed = true
            return nil
        }
    }

    /// From a holder that has it, or worked out from the others.
    private func piece(_ chunk: CatalogChunk, _ place: PiecePlace) async throws -> [UInt8]? {
        if let copy = try? await fetcher.piece(chunk, .known) {
            fetchedBytes += Int64(copy.count)
            return copy
        }
        guard let whole = try await context.catalog.chunks([place.chunk])[place.chunk],
            let cutter = PieceCutter(whole), let sealed = try await forPeers(whole)
        else { return nil }
        let proofs = try await context.vaults.ownership(of: whole.epoch).proofs
        return cutter.cut(sealed, into: [place.number], proofs: proofs).first?.bytes
    }

    private static func loss(of chunk: CatalogChunk, _ remade: SourceResealer.Remade) -> Note {
        guard case .differs(let path, let library) = remade else {
            let reason = chunk.isThere ? "no destination has returned it" : "no replica is left"
            return Note(.chunkUnhealed, subject: "chunk \(chunk.id.short)", "cannot be repaired: \(reason)")
        }
        return Note(
            .chunkUnhealed, subject: String(decoding: path, as: UTF8.self),
            "cannot be repaired from this file: it was compressed with zstd \(text(library)), and zstd "
                + "\(text(Zstd.version)) gives different output; earlier snapshots have lost this content, and the "
                + "next backup uploads it again")
    }

    private static func text(_ library: UInt32) -> String {
        "\(library / 10_000).\(library / 100 % 100).\(library % 100)"
    }
}
