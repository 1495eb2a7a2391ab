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
    /// Chunks in memory at a time.
    private static let pageSize = 64
    private typealias Copy = (chunk: ChunkID, sealed: [UInt8], terms: HoldingTerms)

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
        for try await packs in Pages<PackID, any Error>({ [blobs] in try await blobs.packs(after: $0, limit: 1024) }) {
            for pack in packs {
                for page in try await holdings(in: pack, &result).pages(of: Self.pageSize) {
                    try Task.checkCancellation()
                    try await store(wanted(among: page, &result), &result)
                }
            }
        }
        return result
    }

    private func holdings(in pack: PackID, _ result: inout TakenOver) async throws -> [Holding] {
        if let only { return try await only.index.holdings(in: [pack]).filter { $0.memberTag == only.member } }
        guard let survey = try await PackSurvey(pack, in: blobs, by: other) else { return [] }
        if case .foreign(let headers) = survey.content { result.damaged += max(headers, 1) }
        if case .newerFormat = survey.content { result.damaged += 1 }
        return survey.holdings(in: pack, by: other, leaseMax: .zero, now: context.time.now)
    }

    private func wanted(among found: [Holding], _ result: inout TakenOver) async throws -> [Copy] {
        let held = try await context.index.holdings(of: found.map(\.chunk))
        var known = Set(held.values.joined().filter(\.state.isWhole).map(\.key))
        var copies: [Copy] = []
        for foreign in found {
            guard let (sealed, terms) = try await open(foreign) else {
                result.damaged += 1
                continue
            }
            let key = context.keys.holdingKey(chunk: foreign.chunk, ownershipKey: terms.ownershipKey)
            if known.contains(key) {
                result.known += 1
            } else if await context.isOwn(terms.mailbox) {
                // Whether other pieces of the same chunk are here is for its owner to judge.
                result.unwanted += 1
            } else {
                known.insert(key)
                copies.append((foreign.chunk, sealed, terms))
            }
        }
        return copies
    }

    /// Stores as many as are admitted, and throws if one is refused.
    private func store(_ copies: [Copy], _ result: inout TakenOver) async throws {
        var rest = copies[...]
        while !rest.isEmpty {
            var admitted: [Copy] = []
            let turn = try await Admission.turn(in: context) { admission -> AdmissionRule.Decision in
                while let copy = rest.first {
                    let decision = try await admission.decide(
                        size: copy.sealed.count, for: copy.terms.member, from: .holderOperator, beside: [])
                    guard decision == .admit else { return decision }
                    admitted.append(rest.removeFirst())
                }
                return .admit
            }
            try await write(admitted, redeeming: turn.promises)
            result.chunks += admitted.count
            result.bytes += admitted.reduce(0) { $0 + Int64($1.sealed.count) }
            switch turn.value {
            case .admit: break
            case .wait: try await context.time.sleep(for: .milliseconds(300))
            case .refuse(let refusal): throw failure(refusal, after: result.chunks)
            }
        }
    }

    private func write(_ copies: [Copy], redeeming promises: [NodeID: Int64]) async throws {
        defer { context.promised.redeem(promises) }
        try await PackWriter.using(context) { writer in
            var rows: [Holding] = []
            for copy in copies {
                let wrapped = try wrap(copy.sealed, copy.chunk, copy.terms)
                rows.append(try await wrapped.write(to: writer, for: copy.terms.member))
            }
            try await context.changes.changing(Set(rows.map(\.key))) { [rows] in try await writer.commit(rows) }
        }
    }

    private func failure(_ refusal: AdmissionRule.Refusal, after count: Int) -> any Error {
        let done = "after \(only == nil ? "importing" : "writing") \(Wording.count(count, "chunk"))"
        switch refusal {
        case .leaving:
            return Failure(
                .failed, "stopped \(done): this node is being drained, and takes no chunks",
                hint: "run `quloud node drain --cancel` first")
        case .storeFault:
            let problem = context.watch.problem ?? "the store takes no chunks"
            return Failure(.failed, "stopped \(done): \(problem)", hint: "run the command again once that is fixed")
        case .full(.capacity):
            return Failure(
                .failed, "ran out of space \(done): [holder] capacity is used up",
                hint: "raise [holder] capacity, and run the command again")
        case .full(.reserve):
            let reserve = Wording.bytes(context.settings.reserveFreeBytes)
            return BlobStoreError(.full, "ran out of space \(done): the last \(reserve) of the disk are kept free")
        case .full, .crowded: return BlobStoreError(.full, "ran out of space \(done)")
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
