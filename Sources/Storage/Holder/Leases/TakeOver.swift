import QuloudCore
import QuloudCrypto

/// What became of the chunks of another store.
package struct TakenOver: Sendable, Equatable {
    package var chunks = 0
    /// Of the sealed chunks.
    package var bytes: Int64 = 0
    /// Those that were here already.
    package var known = 0
    /// Those that are this machine's own, or must not lie beside what is here.
    package var unwanted = 0
    package var damaged = 0
}

/// Takes over what another node kept, such as one on a disk that was carried here. The other node's key opens its blobs; here they get
/// this node's. Their owners find them by asking who has their chunks.
package struct TakeOver: Sendable {
    private let context: HolderContext
    private let other: NodeKeys
    private let blobs: any BlobStore

    package init(_ context: HolderContext, from blobs: any BlobStore, of other: NodeKeys) {
        self.context = context
        self.blobs = blobs
        self.other = other
    }

    package func run() async throws -> TakenOver {
        var result = TakenOver()
        var last: HoldingKey?
        repeat {
            try Task.checkCancellation()
            let names = try await blobs.names(after: last, limit: 16)
            try await take(names, &result)
            last = names.last
        } while last != nil
        return result
    }

    /// Blobs are durable before the index names them, as for all that is taken.
    private func take(_ names: [HoldingKey], _ result: inout TakenOver) async throws {
        let batch = context.blobs.batch()
        var rows: [Holding] = []
        var free = try await context.freeBytes()
        for name in names {
            guard let (sealed, chunk, terms) = try await open(name) else {
                result.damaged += 1
                continue
            }
            let key = context.keys.holdingKey(chunk: chunk, ownershipKey: terms.ownershipKey)
            let held = try await context.index.holdings(of: [chunk])[chunk, default: []]
            if held.contains(where: { $0.key == key && $0.state.isWhole }) {
                result.known += 1
                continue
            }
            guard await isWanted(terms) else {
                result.unwanted += 1
                continue
            }
            free -= PromisedRoom.bytes(for: sealed.count)
            guard free >= 0 else { break }
            let (blob, row) = try wrap(sealed, chunk, terms, as: key)
            try await batch.add(blob)
            rows.append(row)
        }
        if !rows.isEmpty {
            try await context.changes.changing(Set(rows.map(\.key))) {
                try await batch.commit()
                try await context.index.commit(rows)
            }
        }
        result.chunks += rows.count
        result.bytes += rows.reduce(0) { $0 + Int64($1.size) }
        guard free >= 0 else {
            throw BlobStoreError(.full, "ran out of space after importing \(Wording.count(result.chunks, "chunk"))")
        }
    }

    private func open(_ name: HoldingKey) async throws -> (sealed: [UInt8], ChunkID, HoldingTerms)? {
        guard let blob = try await blobs.read(name), let header = try? StoredBlob.header(of: blob),
            let terms = try? HoldingTerms.open(header.sealedTerms[...], by: other, key: name),
            let sealed = try? StoredBlob.unwrap(
                blob, expecting: header.chunk, ownershipKey: terms.ownershipKey, keys: other),
            sealed.count == terms.size, SealedChunk.id(of: sealed) == header.chunk
        else { return nil }
        return (sealed, header.chunk, terms)
    }

    /// Whether other pieces of the same chunk are here is for its owner to judge.
    private func isWanted(_ terms: HoldingTerms) async -> Bool {
        await !context.isOwn(terms.mailbox)
    }

    private func wrap(
        _ sealed: [UInt8], _ chunk: ChunkID, _ terms: HoldingTerms, as key: HoldingKey
    ) throws -> (NamedBlob, Holding) {
        let now = context.time.now
        let sealedTerms = try terms.sealed(by: context.keys, key: key)
        let blob = try StoredBlob.wrap(
            sealed, chunk: chunk, terms: terms, sealedTerms: sealedTerms, keys: context.keys)
        // Renewals are not in the blob. No lease that was ever promised can end later than this.
        let leaseUntil = max(terms.leaseUntil, now.advanced(by: context.settings.leaseMax))
        let row = Holding(
            key: key, chunk: chunk, size: terms.size, storedSize: blob.count, sealedTerms: sealedTerms,
            groupTag: context.keys.groupTag(terms.group), leaseUntil: leaseUntil, storedAt: now,
            guardedUntil: GuardRule.end(terms.guardFor, lease: terms.guardFor, from: now),
            memberTag: context.keys.memberTag(terms.member))
        return (NamedBlob(name: key, bytes: blob), row)
    }
}
