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
    /// The index of a running holder, and the tag of the one member whose chunks are taken.
    private var only: (index: any ChunkIndex, member: [UInt8])?

    package init(_ context: HolderContext, from blobs: any BlobStore, of other: NodeKeys) {
        self.context = context
        self.blobs = blobs
        self.other = other
    }

    /// For the chunks that a running holder keeps for one member.
    package init(_ context: HolderContext, from holder: HolderContext, member: [UInt8]) {
        self.init(context, from: holder.blobs, of: holder.keys)
        only = (holder.index, member)
    }

    package func run() async throws -> TakenOver {
        var result = TakenOver()
        var last: PackID?
        repeat {
            let packs = try await blobs.packs(after: last, limit: 1024)
            for pack in packs {
                try Task.checkCancellation()
                try await PackWriter.using(context) { try await take(pack, with: $0, &result) }
            }
            last = packs.last
        } while last != nil
        return result
    }

    private func holdings(in pack: PackID, _ result: inout TakenOver) async throws -> [Holding] {
        if let only { return try await only.index.holdings(in: [pack]).filter { $0.memberTag == only.member } }
        guard let survey = try await PackSurvey(pack, in: blobs, by: other) else { return [] }
        if case .foreign(let headers) = survey.content { result.damaged += max(headers, 1) }
        if case .newerFormat = survey.content { result.damaged += 1 }
        return survey.holdings(in: pack, by: other, leaseMax: .zero, now: context.time.now)
    }

    private func take(_ pack: PackID, with writer: PackWriter, _ result: inout TakenOver) async throws {
        let found = try await holdings(in: pack, &result)
        guard !found.isEmpty else { return }
        var rows: [Holding] = []
        var free = try await context.freeBytes()
        for foreign in found {
            guard let (sealed, terms) = try await open(foreign) else {
                result.damaged += 1
                continue
            }
            let key = context.keys.holdingKey(chunk: foreign.chunk, ownershipKey: terms.ownershipKey)
            let held = try await context.index.holdings(of: [foreign.chunk])[foreign.chunk, default: []]
            if (held + rows).contains(where: { $0.key == key && $0.state.isWhole }) {
                result.known += 1
                continue
            }
            // Whether other pieces of the same chunk are here is for its owner to judge.
            guard await !context.isOwn(terms.mailbox) else {
                result.unwanted += 1
                continue
            }
            free -= PromisedRoom.bytes(for: sealed.count)
            guard free >= 0 else { break }
            rows.append(try await wrap(sealed, foreign.chunk, terms).write(to: writer, for: terms.member))
        }
        try await context.changes.changing(Set(rows.map(\.key))) { [rows] in try await writer.commit(rows) }
        result.chunks += rows.count
        result.bytes += rows.reduce(0) { $0 + Int64($1.size) }
        guard free >= 0 else {
            throw BlobStoreError(
                .full,
                "ran out of space after \(only == nil ? "importing" : "writing") \(Wording.count(result.chunks, "chunk"))"
            )
        }
    }

    private func open(_ foreign: Holding) async throws -> (sealed: [UInt8], HoldingTerms)? {
        guard let blob = try await blobs.read(foreign.storedSize, at: foreign.place),
            let terms = try? StoredBlob.header(of: blob).terms(in: foreign.place.pack, by: other),
            let sealed = try? StoredBlob.unwrap(
                blob, expecting: foreign.chunk, ownershipKey: terms.ownershipKey, keys: other),
            sealed.count == terms.size, SealedChunk.id(of: sealed) == foreign.chunk
        else { return nil }
        return (sealed, terms)
    }

    private func wrap(_ sealed: [UInt8], _ chunk: ChunkID, _ terms: HoldingTerms) throws -> WrappedChunk {
        let now = context.time.now
        // Renewals are not in the blob. No lease that was ever promised can end later than this.
        return try WrappedChunk(
            sealed, chunk: chunk, terms: terms,
            leaseUntil: max(terms.leaseUntil, now.advanced(by: context.settings.leaseMax)), storedAt: now,
            guardedUntil: GuardRule.end(terms.guardFor, lease: terms.guardFor, from: now), by: context.keys)
    }
}
