import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// Answers what owners ask of this node: return chunks, prove storage, renew, release, locate, announce, keep heads, bear witness.
///
/// Whoever asks must prove the right to it, for this node, for this answer's address, now, and once. What fails is dropped
/// in silence and counted; nothing tells a stranger whether a chunk is here.
package struct AnswerQuestions: Sendable {
    package let context: HolderContext
    private let startedAt: Duration
    private let presence: Presence?
    private let space = LastSpace()

    /// - Parameter presence: while it does not serve, nothing but its own question is answered.
    package init(_ context: HolderContext, presence: Presence? = nil) {
        self.context = context
        self.presence = presence
        startedAt = context.time.uptime
    }

    /// Runs until cancelled or the fabric closes.
    package func run() async throws(FabricError) {
        try await context.router.routing(routes) { () async throws(FabricError) in
            try await context.router.listen(on: context.fabric)
        }
    }

    /// The answer, or `nil` for silence.
    package func answer(_ question: Question) async -> [UInt8]? { await context.router.answer(question, by: routes) }

    package var routes: RequestRouter.Routes {
        var routes = RequestRouter.Routes { kind in
            guard kind == .presence || presence?.serves != false else { return nil }
            return { try await work(on: $0) }
        }
        routes.dropped = { context.counters.drop($0) }
        return routes
    }

    private func work(on question: Question) async throws -> [UInt8]? {
        switch question.kind {
        case .retrieve: return try await retrieve(question)
        case .prove:
            let isOfStock = (try? WireReader(question.request, expecting: .stockRequest)) != nil
            return try await isOfStock ? TakeStock(context).answer(question) : ProveStorage(context).answer(question)
        case .renew where isOfNeighbours(question), .locate where isOfNeighbours(question):
            return try await neighbours(question)
        case .renew: return try await change(question, .renewRequest)
        case .release:
            let isDiscard = (try? WireReader(question.request, expecting: .discardRequest)) != nil
            return try await change(question, isDiscard ? .discardRequest : .releaseRequest)
        case .commit: return try await change(question, .storeCommit)
        case .locate: return try await locate(question)
        case .announce: return try await Announce(context: context, startedAt: startedAt, space: space).answer(question)
        case .hello: return try hello(question)
        case .chain: return try await ForwardChunk(context).answer(question)
        // The links answer it before it gets here; without them, silence tells the peer to use the relay.
        case .link: return nil
        case .head: return try await KeepHeads(context).answer(question)
        case .keep: return try await keepHead(question)
        case .witness: return try await BearWitness(context).answer(question)
        case .trust, .job, .room, .table, .repair:
            return try await context.requestHandlers()[question.kind]?(question, context.router, context)
        case .presence:
            if let presence { return try presence.answer(question) }
            _ = try OpenRequest.parse(question.request, as: .presenceRequest)
            return nil
        }
    }

    // MARK: Requests that prove a claim

    func parse(
        _ question: Question, _ kind: MessageKind
    ) throws(MessageError) -> (request: OwnershipRequest, proofs: OwnershipRequest.OwnershipProofs) {
        let (request, proofs) = try OwnershipRequest.parse(question.request, as: kind)
        try context.router.requireFresh(request.context, in: question)
        return (request, proofs)
    }

    func claims(
        _ request: OwnershipRequest, _ proofs: OwnershipRequest.OwnershipProofs, by key: (HoldingTerms) -> Point
    ) async throws -> [ProvedClaim<Point>?] {
        try await context.claims(on: request.chunks, in: request.context) { index, chunk, terms -> Point? in
            let point = key(terms)
            return proofs.holds(at: index, chunk: chunk, key: point) ? point : nil
        }
    }

    private func outcome(_ codes: [Outcome.Code], to question: Question) -> [UInt8] {
        Outcome(node: context.keys.id, time: context.time.now, codes: codes).signed(
            by: context.keys.identity, request: SHA256.hash(question.request))
    }

    private func retrieve(_ question: Question) async throws -> [UInt8]? {
        let (request, proofs) = try parse(question, .retrieveRequest)
        let mayLackRows = context.mayLackRows
        let found = try await claimToRetrieve(request, proofs)
        if found == nil, mayLackRows { return outcome([.busy], to: question) }
        guard let claim = found, !claim.holding.isOver(at: context.time.now) else {
            context.counters.update { $0.dropped["refused", default: 0] += 1 }
            return outcome([.refused], to: question)
        }
        switch await context.read(claim.holding, claim.terms) {
        case .sealed(let bytes):
            context.counters.update { $0.retrieved += 1 }
            if !question.isLocal { try await context.limits.up.pass(bytes.count) }
            return bytes
        case .damaged: return outcome([.damaged], to: question)
        case .missing: return outcome([.missing], to: question)
        case .unreadable: return outcome([.busy], to: question)
        }
    }

    /// An own store needs the proof only to choose among several holdings of the chunk.
    private func claimToRetrieve(
        _ request: OwnershipRequest, _ proofs: OwnershipRequest.OwnershipProofs
    ) async throws -> ProvedClaim<Point>? {
        if !context.checksProofs {
            let holdings = try await context.index.holdings(of: request.chunks).values.joined()
            guard let holding = holdings.first else { return nil }
            if holdings.count == 1, let terms = context.terms(of: holding) {
                return ProvedClaim(holding: holding, terms: terms, key: terms.retrievalKey)
            }
        }
        return try await claims(request, proofs, by: \.retrievalKey).first ?? nil
    }

    private func locate(_ question: Question) async throws -> [UInt8]? {
        let (request, proofs) = try parse(question, .locateRequest)
        guard case .locate(let mailbox) = request.terms else { throw MessageError.malformed }
        let receipts = try await claims(request, proofs, by: \.retrievalKey).compactMap { claim -> SignedReceipt? in
            guard let claim, claim.holding.state.isWhole, !claim.holding.isOver(at: context.time.now) else {
                return nil
            }
            // An owner that forgot who held it may still fetch it out of the trash, and must not count on it.
            return context.receipt(
                chunk: claim.holding.chunk, terms: claim.terms,
                leaseUntil: claim.holding.state == .stored ? claim.holding.leaseUntil : Receipt.noLease,
                mailbox: mailbox)
        }
        // Also when there are none: the owner need not wait for this node.
        return try ReceiptEnvelope.seal(receipts, to: mailbox)
    }

    /// Renewals, releases and commits: each chunk whose proof holds is changed, all in one transaction.
    private func change(_ question: Question, _ kind: MessageKind) async throws -> [UInt8]? {
        let (request, proofs) = try parse(question, kind)
        let mayLackRows = context.mayLackRows
        let proved = try await claims(request, proofs, by: \.ownershipKey).map(\.?.holding)
        // An owner never repeats a release that was refused.
        if mayLackRows, kind != .renewRequest, proved.contains(nil) { return nil }
        let renewer = kind == .renewRequest ? try await context.renewer(question.sender) : nil
        let answers = try await context.changes.changing(Set(proved.compactMap(\.?.key))) {
            try await change(proved, by: request.terms, for: renewer)
        }
        if kind == .renewRequest { context.members.leasesChanged() }
        // An unlocked member waits for this space.
        if kind == .releaseRequest, !context.members.unlocked(at: context.time.uptime).isEmpty {
            _ = try await ExpireLeases(context).emptyTrash()
        }
        return StandingResponse(node: context.keys.id, time: context.time.now, answers: answers).signed(
            by: context.keys.identity, request: SHA256.hash(question.request))
    }

    /// - Parameters:
    ///   - proved: for each chunk of the request, the holding whose proof holds.
    ///   - renewer: who asks, if this is a renewal.
    func change(
        _ proved: [Holding?], by terms: OwnershipRequest.Terms, for renewer: Renewer?
    ) async throws -> [StandingAnswer] {
        var renewer = renewer
        let holdings = try await context.current(proved.compactMap(\.self))
        // One moment for all, so that they stand alike and share a row.
        let now = context.time.now
        var changed: [Holding] = []
        var answers: [StandingAnswer] = []
        var askedBack = try await context.askedBack()
        for claimed in proved {
            guard let current = claimed.flatMap({ holdings[$0.key] }) else {
                answers.append(.refused)
                continue
            }
            switch apply(terms, to: current, askedBack, now) {
            case .becomes(var wanted):
                renewer?.takeOver(&wanted)
                if wanted != current { changed.append(wanted) }
                if current.state == .stored, wanted.state != .stored { askedBack.note(gone: current) }
                answers.append(.done(Standing(of: wanted)))
            case .isDamaged: answers.append(.damaged)
            case .isGuarded(let end): answers.append(.guarded(until: end))
            }
        }
        if !changed.isEmpty { try await context.index.commit(changed) }
        // The blobs that it has taken over name only the lost machine.
        if let renewer, changed.contains(where: { $0.memberTag == renewer.tag }) {
            context.members.note(renewer.node, as: renewer.tag)
        }
        return answers
    }

    private enum Change {
        case becomes(Holding)
        /// Nothing whole is left that it could be done to.
        case isDamaged
        case isGuarded(until: Timestamp)
    }

    private func apply(_ terms: OwnershipRequest.Terms, to holding: Holding, _ askedBack: AskedBack, _ now: Timestamp)
        -> Change
    {
        switch terms {
        case .renew(let lease, let guardFor):
            return holding.state.isWhole ? .becomes(renewed(holding, lease, guardFor, now)) : .isDamaged
        case .release:
            guard let tag = holding.memberTag, context.members.unlocked(at: context.time.uptime).contains(tag) else {
                return letGo(holding, isSurplus: false, askedBack, now)
            }
            var gone = released(holding, now)
            if gone.state == .trashed { gone.trashedUntil = now.advanced(by: .milliseconds(-1)) }
            return .becomes(gone)
        case .discard:
            guard context.terms(of: holding)?.guardFor == .zero, holding.state.isWhole else {
                return letGo(holding, isSurplus: false, askedBack, now)
            }
            var gone = released(holding, now)
            gone.trashedUntil = now
            return .becomes(gone)
        // A winner keeps its copy as it is. A word that was held back until the chunk was placed here again is not about
        // the new copy.
        case .commit(let winners, let run):
            if winners.isEmpty || winners.contains(context.keys.id) || context.terms(of: holding)?.mailbox != run {
                return holding.state.isWhole ? .becomes(holding) : .isDamaged
            }
            return letGo(holding, isSurplus: true, askedBack, now)
        case .retrieve, .locate, .keepHead, .neighbours: return .isDamaged
        }
    }

    private func letGo(_ holding: Holding, isSurplus: Bool, _ askedBack: AskedBack, _ now: Timestamp) -> Change {
        guard !context.settings.isOwnStore else { return .becomes(released(holding, now)) }
        let end = GuardRule.forbids(
            lettingGo: holding, isSurplus: isSurplus, isLeaving: askedBack.covers(holding), now: now)
        return end.map { .isGuarded(until: $0) } ?? .becomes(released(holding, now))
    }

    /// Out of the trash, too: a lease that ran out is no loss while the chunk is here.
    private func renewed(_ holding: Holding, _ lease: Duration, _ guardFor: Duration, _ now: Timestamp) -> Holding {
        var renewed = holding
        renewed.state = .stored
        renewed.trashedUntil = nil
        let granted = context.settings.lease(asked: lease)
        renewed.leaseUntil = max(holding.leaseUntil, now.advanced(by: granted))
        renewed.guardedUntil = GuardRule.later(
            holding.guardedUntil, GuardRule.end(guardFor, lease: granted, from: now))
        return renewed
    }

    /// Into the trash, never deleted at once: whoever was wrong about what others hold can still change their mind.
    private func released(_ holding: Holding, _ now: Timestamp) -> Holding {
        var released = holding
        // What is lost must not come back out of the trash as whole: it only goes with the next sweep.
        guard holding.state.isWhole else {
            released.leaseUntil = now
            return released
        }
        released.state = .trashed
        released.trashedUntil = now.advanced(by: context.settings.trash)
        return released
    }

    /// A head may be left, or asked for, at this node alone.
    private func keepHead(_ question: Question) async throws -> [UInt8]? {
        if (try? OpenRequest.parse(question.request, as: .headGet)) != nil {
            return try await KeepHeads(context).answer(question)
        }
        let (request, proofs) = try parse(question, .headPut)
        guard case .keepHead(let put) = request.terms else { throw MessageError.malformed }
        let head = try put.verified(in: request)
        // Of a copy that is damaged or gone, nothing is held any more.
        let held = try await claims(request, proofs, by: \.ownershipKey).compactMap(\.?.holding).filter(\.state.isWhole)
        let vouchers = held.map { Voucher($0.key, of: $0.chunk) }
        return try await KeepHeads(context).keep(put, head, vouchedBy: vouchers, question)
    }
}

extension AnswerQuestions {
    func hello(_ question: Question) throws(MessageError) -> [UInt8] {
        let request = try HelloRequest.parse(question.request)
        // The time is not checked: a wrong clock must not hide a version.
        try request.context.checkAddressee(context.keys.id, question: question)
        if let sender = question.sender {
            context.owners.note(request.profile, of: sender)
            // An owner whose other requests cannot be read is not a friend who has fallen silent.
            if !request.profile.worksWith(context.settings.profile),
                (try? context.router.requireFresh(request.context, in: question)) != nil
            {
                try? context.absences.heard(sender, within: nil, at: context.time.now)
            }
        }
        var profile = context.settings.profile
        profile.store = context.watch.storeState(isReadable: context.metered?.isReadable == true)
        profile.store.bucketMachine = context.settings.profile.store.bucketMachine
        profile.store.limit = question.sender.flatMap(context.owners.limit)
        return Hello(node: context.keys.id, profile: profile)
            .signed(by: context.keys.identity, request: SHA256.hash(question.request))
    }
}
