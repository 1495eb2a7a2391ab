import QuloudCore
import QuloudCrypto

/// A holder's side of the actions that `TokenRule` has accepted. Each may throw a `RepairRefusal`.
package struct RepairDesk: Sendable {
    private let context: HolderContext
    private let token: RepairToken
    /// The request came over the LAN, where rate limits do not apply.
    private let isLocal: Bool
    /// The delegate waits a little longer than this.
    private static let readingMax: Duration = .seconds(120)

    package init(_ context: HolderContext, token: RepairToken, isLocal: Bool) {
        (self.context, self.token, self.isLocal) = (context, token, isLocal)
    }

    package func probe() async throws -> RepairResponse {
        let room = try await context.room(for: token.owner, context.index.usageByMember())
        guard context.watch.problem == nil else { throw RepairRefusal.unavailable }
        return .space(room.forMember, label: context.settings.label)
    }

    package func check(_ permits: [RepairPermit], reads: Bool) async throws -> RepairResponse {
        let keys = try permits.map(key)
        var (unread, failed): (Set<HoldingKey>, Set<HoldingKey>) = ([], [])
        if reads {
            let start = context.time.uptime
            for case let holding? in try await holdings(permits, keys) where holding.state != .trashed {
                guard context.time.uptime - start < Self.readingMax, context.budget?.allows(.audit) != false,
                    let terms = context.terms(of: holding)
                else {
                    unread.insert(holding.key)
                    continue
                }
                // Reading records damage in the index, where the renewal finds it.
                if case .unreadable = await context.readToProve(holding, terms) { failed.insert(holding.key) }
            }
        }
        let states = try await context.changes.changing(Set(keys)) { try await renew(permits, keys) }
        // An outage of the whole store gets the grace period instead.
        if !failed.isEmpty, (try? await context.blobs.packs(after: nil, limit: 1)) == nil { unread.formUnion(failed) }
        return .copies(
            zip(keys, states).map { key, state in
                if state == .lost {
                    .lost
                } else if unread.contains(key) {
                    .busy
                } else if failed.contains(key) {
                    .unreadable
                } else {
                    state
                }
            })
    }

    private func renew(_ permits: [RepairPermit], _ keys: [HoldingKey]) async throws -> [RepairResponse.CopyState] {
        var changed: [Holding] = []
        let states = try await holdings(permits, keys).map { holding -> RepairResponse.CopyState in
            guard let holding, holding.state.isWhole else { return .lost }
            let renewed = TokenRule.renewed(
                holding, by: token.terms, leaseMax: context.settings.leaseMax, now: context.time.now)
            guard let renewed else { return holding.state == .stored ? .stored : .released }
            changed.append(renewed)
            return .renewed
        }
        if !changed.isEmpty {
            try await context.index.commit(changed)
            context.members.leasesChanged()
        }
        return states
    }

    package func fetch(_ permit: RepairPermit) async throws -> RepairResponse {
        guard let holding = try await holdings([permit], [key(permit)])[0], let terms = context.terms(of: holding)
        else { return .copies([.lost]) }
        guard holding.state != .trashed else { return .copies([.released]) }
        switch await context.read(holding, terms) {
        case .sealed(let bytes):
            if !isLocal { try await context.limits.up.pass(bytes.count) }
            return .chunk(bytes)
        case .damaged, .missing: return .copies([.lost])
        case .unreadable: return .copies([.busy])
        }
    }

    package func store(
        _ permit: RepairPermit, part: [UInt8], at offset: Int, head: [UInt8], among incoming: IncomingCopies
    ) async throws -> RepairResponse {
        let request = try request(for: permit)
        let permitted = HeadPermit.verified(head, for: token.id)
        guard head.isEmpty || permitted != nil else { throw RepairRefusal.beyondRights }
        if !isLocal { try await context.limits.down.pass(part.count) }
        guard let sealed = try incoming.add(part, at: offset, of: permit, from: token.terms.delegate) else {
            return .done
        }
        guard sealed.count == permit.size, SealedChunk.id(of: sealed) == permit.chunk else {
            throw RepairRefusal.beyondRights
        }
        try await incoming.turn.lock()
        defer { incoming.turn.unlock() }
        let key = context.keys.holdingKey(chunk: permit.chunk, ownershipKey: request.ownershipKey)
        let found = try await context.changes.changing([key]) { try await find(request.chunk, as: key) }
        if let state = found.state { return .copies([state]) }
        let turn = try await Admission.turn(in: context) { admission in
            try await admission.decide(size: request.size, for: token.owner, from: .delegate, beside: found.others)
        }
        defer { context.promised.redeem(turn.promises) }
        switch turn.value {
        case .admit: break
        case .wait: return .copies([.busy])
        case .refuse(.full(.quota)): throw RepairRefusal.overQuota
        case .refuse(.storeFault): throw RepairRefusal.unavailable
        case .refuse(.full), .refuse(.leaving), .refuse(.crowded): throw RepairRefusal.noSpace
        }
        let state = try await context.changes.changing([key]) {
            try await keep(sealed, request, as: key, head: permitted)
        }
        return .copies([state])
    }

    /// What is here of a chunk, with the answer to the delegate if no new copy is to be written. Needs the key's lock.
    private func find(
        _ chunk: ChunkID, as key: HoldingKey
    ) async throws -> (state: RepairResponse.CopyState?, held: Holding?, others: [Holding]) {
        let all = try await context.index.holdings(of: [chunk])[chunk, default: []]
        let held = all.first { $0.key == key }
        var state: RepairResponse.CopyState? = held?.state == .trashed ? .released : nil
        if let held, held.state == .stored, let terms = context.terms(of: held) {
            switch await context.settle(held, terms) {
            case .sealed: state = .stored
            case .unreadable: state = .busy
            case .damaged, .missing: break
            }
        }
        return (state, held, all.filter { $0.key != key })
    }

    private func keep(
        _ sealed: [UInt8], _ request: StoreRequest, as key: HoldingKey, head: (key: HeadKey, head: [UInt8])?
    ) async throws -> RepairResponse.CopyState {
        // The owner may have stored or released it during the admission.
        let found = try await find(request.chunk, as: key)
        if let state = found.state { return state }
        try await write(sealed, request, replacing: found.held)
        // Only a new holding, and only where there is no head: a delegate must not displace or unanchor one.
        if found.held == nil, let head {
            _ = try await context.heads.keep(
                head.head, for: head.key, vouchedBy: [Voucher(key, of: request.chunk)], replacing: nil,
                at: context.time.now)
        }
        return .stored
    }

    private func write(
        _ sealed: [UInt8], _ request: StoreRequest, replacing old: Holding?
    ) async throws {
        let now = context.time.now
        let leaseUntil = max(now.advanced(by: request.lease), old?.leaseUntil ?? now)
        let terms = HoldingTerms(request: request, from: token.owner, leaseUntil: leaseUntil, storedAt: now)
        let wrapped = try WrappedChunk(
            sealed, chunk: request.chunk, terms: terms,
            guardedUntil: GuardRule.end(request.guardFor, lease: request.lease, from: now), by: context.keys)
        try await PackWriter.using(context) { writer in
            let holding = try await wrapped.write(to: writer, for: token.owner)
            try await writer.commit([holding])
        }
        context.counters.update {
            $0.stored += 1
            $0.storedBytes += Int64(sealed.count)
        }
    }

    /// The store request that a permit stands for. Its mailbox is random, so that no `commit` can name it.
    private func request(for permit: RepairPermit) throws -> StoreRequest {
        guard let keys = permit.keys(under: token.id) else { throw RepairRefusal.beyondRights }
        return StoreRequest(
            chunk: permit.chunk, node: context.keys.id, size: permit.size, slot: 0,
            lease: min(token.terms.lease, context.settings.leaseMax), guardFor: token.terms.guardFor,
            retrievalKey: keys.retrieval, ownershipKey: keys.ownership, mailbox: MailboxID(context.entropy.bytes32()),
            excluded: [], issued: context.time.now, expires: token.terms.expires)
    }

    private func key(_ permit: RepairPermit) throws -> HoldingKey {
        guard let keys = permit.keys(under: token.id) else { throw RepairRefusal.beyondRights }
        return context.keys.holdingKey(chunk: permit.chunk, ownershipKey: keys.ownership)
    }

    private func holdings(_ permits: [RepairPermit], _ keys: [HoldingKey]) async throws -> [Holding?] {
        try await context.matches(of: permits.map(\.chunk)) { $1.key == keys[$0] ? $1 : nil }
    }
}

extension HolderContext {
    package func signed(_ response: RepairResponse, to question: Question) -> [UInt8] {
        response.signed(by: keys.identity, at: time.now, request: SHA256.hash(question.request))
    }
}
