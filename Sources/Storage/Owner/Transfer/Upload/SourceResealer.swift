import QuloudCore
import QuloudCrypto
import QuloudZstd

/// Makes a sealed chunk again from the owner's files, as long as they are unchanged: it is sealed as it was, so the result is
/// either the very same chunk or none.
package actor SourceResealer {
    enum Remade: Sendable {
        case same([UInt8])
        /// The source is there, and other bytes come of it now: its version of zstd was another.
        case differs(SystemPath, library: UInt32)
        /// The source is gone or changed.
        case gone
    }

    private let context: OwnerContext
    private let tree: any SourceTree
    private var sealers: [EpochID: ChunkSealer] = [:]
    /// The file read last: its neighbours are likely next.
    private var last: (path: SystemPath, file: any SourceFile)?

    package init(_ context: OwnerContext, tree: any SourceTree) {
        self.context = context
        self.tree = tree
    }

    /// `nil` when it cannot be made again.
    package func sealed(_ chunk: CatalogChunk) async throws -> [UInt8]? {
        guard case .same(let bytes) = try await remade(chunk) else { return nil }
        return bytes
    }

    /// What the chunk was sealed from; `nil` when its source is gone, or may have changed.
    func plaintext(of chunk: CatalogChunk) async throws -> [UInt8]? {
        guard let fingerprint = chunk.fingerprint, chunk.purpose == .data else { return nil }
        let parts = try await context.catalog.source(of: chunk.id)
        guard !parts.isEmpty, let plaintext = await read(parts, expecting: chunk.plainSize) else { return nil }
        let vault = try await context.vaults.keys(of: chunk.epoch)
        return vault.fingerprint(of: SHA256.tree(plaintext)) == fingerprint ? plaintext : nil
    }

    func remade(_ chunk: CatalogChunk) async throws -> Remade {
        if chunk.purpose == .metadata {
            let local = try await context.catalog.sealed(chunk.id)
            return local.flatMap { SealedChunk.id(of: $0) == chunk.id ? .same($0) : nil } ?? .gone
        }
        let parts = try await context.catalog.source(of: chunk.id)
        guard let first = parts.first, let plaintext = await read(parts, expecting: chunk.plainSize) else {
            return .gone
        }
        let vault = try await context.vaults.keys(of: chunk.epoch)
        let fingerprint = vault.fingerprint(of: SHA256.tree(plaintext))
        // A chunk whose content was sealed otherwise since has left its fingerprint to that one: then its id alone tells.
        guard chunk.fingerprint == nil || chunk.fingerprint == fingerprint else { return .gone }
        let known = sealers[vault.epoch]
        let sealer = if let known { known } else { try await context.sealer(for: vault) }
        sealers[vault.epoch] = sealer
        for recipe in recipes(of: chunk) {
            let sealed = try sealer.seal(plaintext, fingerprint: fingerprint, by: recipe)
            if sealed.id == chunk.id { return .same(sealed.bytes) }
        }
        guard chunk.fingerprint != nil, case .zstd(_, let library) = chunk.recipe else { return .gone }
        return .differs(first.path, library: library)
    }

    /// How it was sealed; or how it may have been.
    private func recipes(of chunk: CatalogChunk) -> [SealingRecipe] {
        if let recipe = chunk.recipe { return [recipe] }
        let level = context.settings.compressionLevel
        return level > 0 ? [.zstd(level: level, library: Zstd.version), .stored] : [.stored]
    }

    private func read(_ parts: [SourcePart], expecting size: Int) async -> [UInt8]? {
        var plaintext: [UInt8] = []
        plaintext.reserveCapacity(size)
        for part in parts {
            guard let file = await open(part.path) else { return nil }
            var offset = part.offset
            let end = part.offset + Int64(part.length)
            while offset < end {
                guard let bytes = try? await file.read(at: offset, count: Int(end - offset)), !bytes.isEmpty else {
                    return nil
                }
                plaintext += bytes
                offset += Int64(bytes.count)
            }
        }
        return plaintext.count == size ? plaintext : nil
    }

    private func open(_ path: SystemPath) async -> (any SourceFile)? {
        if let last, last.path == path { return last.file }
        guard let file = try? await tree.open(path) else { return nil }
        last = (path, file)
        return file
    }
}
