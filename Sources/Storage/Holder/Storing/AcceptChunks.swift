import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// Takes store requests from the lanes and from the node's own queue: verify, decide, fetch, wrap, make durable, send the
/// receipt, and only then settle the ticket.
package struct AcceptChunks: Sendable {
    let context: HolderContext
    var pace: TicketPace
    var lastFetchBegan: @Sendable () -> Void = {}
    let grace: StopGrace
    /// For tickets that a disk, the index or the broker failed.
    static let afterFailure = Settlement.later(.seconds(5))

    package init(_ context: HolderContext) {
        self.context = context
        pace = TicketPace(time: context.time)
        grace = StopGrace(context.time)
    }

    // MARK: Deciding

    struct Batch: Sendable {
        /// The stored form of what is in `holdings`.
        let writer: PackWriter
        let heartbeat: TicketHeartbeat
        var holdings: [Holding] = []
        /// Receipts by mailbox, each with the delivery it settles.
        var receipts: [(postbox: Postbox, receipt: SignedReceipt, delivery: Delivery)] = []
        /// An instalment is here once for each of its requests, and may be in both.
        var done: [Delivery] = []
        var later: [(Delivery, Settlement)] = []
        /// Chunks that this node in particular was asked for, and has no space for.
        var refused: [(postbox: Postbox, chunk: ChunkID)] = []
        /// Bytes promised to members until this batch is in the index.
        var promised: [NodeID: Int64] = [:]
        var admitted: [Candidate] = []
        /// Why some of them were not written.
        var failure: BlobStoreError?
        /// Chunks stored or vouched for.
        var useful: Int { receipts.count }
    }

    struct Candidate {
        let delivery: Delivery
        /// Who wants it kept.
        let member: NodeID
        let request: StoreRequest
        let key: HoldingKey
        var postbox: Postbox { Postbox(member, request.mailbox) }
    }

    func prepare(_ deliveries: [Delivery], at address: TicketAddress) async -> Batch {
        var batch = Batch(writer: PackWriter(context), heartbeat: TicketHeartbeat(for: deliveries, in: context))
        let candidates = verified(deliveries, dropping: &batch.done)
        let dropped = batch.done
        do {
            try await context.quotaGroups.learn(Set(candidates.map(\.member)), time: context.time)
            let turn = try await Admission.turn(in: context) { admission in
                try await choose(candidates, at: address, by: &admission, into: &batch)
            }
            batch.promised = turn.promises
            await fetch(batch.admitted, into: &batch)
        } catch {
            // The index, the disk or the host does not answer: the tickets come again, here or elsewhere.
            let left = candidates.map { ($0.delivery, Self.afterFailure) }
            batch = Batch(writer: batch.writer, heartbeat: batch.heartbeat, done: dropped, later: left)
            let text = "cannot accept \(Wording.count(candidates.count, "chunk")) from members"
            await noteFailure(error, saying: text, in: &batch)
        }
        return batch
    }

    private func verified(_ deliveries: [Delivery], dropping done: inout [Delivery]) -> [Candidate] {
        var candidates: [Candidate] = []
        var mailboxes: Set<MailboxID> = []
        for delivery in deliveries {
            do {
                guard let member = delivery.sender else { throw MessageError.badSignature }
                let parse = context.checksProofs ? StoreRequest.verified : StoreRequest.unverified
                let requests = try Instalment(delivered: delivery.payload).requests.map(parse)
                // A key that nothing can be sealed to is no mailbox. Found out once: it costs as much as the signature.
                for mailbox in Set(requests.map(\.mailbox)).subtracting(mailboxes) {
                    do { _ = try ReceiptEnvelope.seal([], to: mailbox) } catch { throw MessageError.malformed }
                    mailboxes.insert(mailbox)
                }
                candidates += requests.map { request in
                    let key = context.keys.holdingKey(chunk: request.chunk, ownershipKey: request.ownershipKey)
                    return Candidate(delivery: delivery, member: member, request: request, key: key)
                }
            } catch {
                let reason = MessageError(error)
                context.counters.drop(reason)
                if reason == .oversized, let member = delivery.sender {
                    context.router.noteOversized("store", from: member)
                }
                done.append(delivery)
            }
        }
        return candidates
    }

    private func choose(
        _ candidates: [Candidate], at address: TicketAddress, by admission: inout Admission, into batch: inout Batch
    ) async throws {
        let holdings = try await context.index.holdings(of: candidates.map(\.request.chunk))
        var fetchedFor: [HoldingKey: Postbox] = [:]
        for candidate in candidates {
            let all = holdings[candidate.request.chunk, default: []]
            let facts = try await facts(candidate, at: address, held: all.first { $0.key == candidate.key })
            switch TicketRule.decide(candidate.request, facts) {
            case .store where fetchedFor[candidate.key] == nil:
                let others = all.filter { $0.key != candidate.key }
                let decision = try await admission.decide(
                    size: candidate.request.size, for: candidate.member, from: .owner, beside: others)
                if decision == .admit { fetchedFor[candidate.key] = candidate.postbox }
                follow(decision, on: candidate, facts, in: &batch)
            case .store where fetchedFor[candidate.key] != candidate.postbox && facts.attempt < TicketRule.attemptsMax:
                // Each run needs its own receipt, and the earlier one may have been killed with the bytes.
                batch.later.append((candidate.delivery, .later(.milliseconds(300))))
            case .store: leave(candidate, .held, facts, in: &batch)
            case .drop(let reason):
                context.counters.drop(reason)
                batch.done.append(candidate.delivery)
            case .leave(let reason): leave(candidate, reason, facts, in: &batch)
            case .resend(let fillsSlot):
                // Once per owner's run is enough: later bounces of the same ticket do not repeat it.
                guard fillsSlot || candidate.delivery.attempt == 1 else {
                    leave(candidate, .held, facts, in: &batch)
                    continue
                }
                switch try await context.vouch(for: candidate.key, candidate.request) {
                case .receipt(let receipt):
                    batch.receipts.append((candidate.postbox, receipt, candidate.delivery))
                    if fillsSlot {
                        batch.done.append(candidate.delivery)
                    } else {
                        leave(candidate, .held, facts, in: &batch)
                    }
                // It comes again, and is looked at as something new.
                case .gone: batch.later.append((candidate.delivery, .later(.milliseconds(300))))
                case .busy: batch.later.append((candidate.delivery, Self.afterFailure))
                }
            }
        }
    }

    private func follow(
        _ decision: AdmissionRule.Decision, on candidate: Candidate, _ facts: TicketRule.Facts, in batch: inout Batch
    ) {
        let isAddressed = candidate.request.node != nil
        switch decision {
        case .admit: batch.admitted.append(candidate)
        case .wait where isAddressed && facts.attempt < TicketRule.attemptsMax:
            batch.later.append((candidate.delivery, .later(.milliseconds(300))))
        case .wait(let limit), .refuse(.full(let limit)):
            if isAddressed { batch.refused.append((candidate.postbox, candidate.request.chunk)) }
            leave(candidate, TicketRule.Reason(.full(limit)), facts, in: &batch)
        case .refuse(let refusal): leave(candidate, TicketRule.Reason(refusal), facts, in: &batch)
        }
    }

    private func facts(
        _ candidate: Candidate, at address: TicketAddress, held: Holding?
    ) async throws -> TicketRule.Facts {
        let request = candidate.request
        let terms = try? held.map { try HoldingTerms.open($0.sealedTerms[...], by: context.keys, key: $0.key) }
        var groupTaken = false
        // It matters only in a lane, and would cost a query for every piece.
        if request.node == nil, let tag = context.keys.groupTag(request.group) {
            groupTaken = try await context.index.hasGroup(tag, otherThan: request.chunk)
        }
        var facts = TicketRule.Facts(
            node: context.keys.id, address: address, attempt: candidate.delivery.attempt,
            held: held.map { ($0.state, terms?.slot ?? -1) }, isOwn: await context.isOwn(request.mailbox),
            groupTaken: groupTaken, now: context.time.now)
        facts.isLeaving = context.departure.end != nil
        return facts
    }

    private func leave(
        _ candidate: Candidate, _ reason: TicketRule.Reason, _ facts: TicketRule.Facts, in batch: inout Batch
    ) {
        context.counters.update { $0.left[reason.rawValue, default: 0] += 1 }
        let settlement = TicketRule.settlement(leaving: facts, draw: context.entropy.unit())
        if settlement == .done {
            batch.done.append(candidate.delivery)
        } else {
            batch.later.append((candidate.delivery, settlement))
        }
    }

    // MARK: Making durable

    /// The pack, then the index, then the receipts, then the tickets: in this order and no other.
    func finish(_ batch: Batch) async {
        var batch = batch
        defer { context.promised.redeem(batch.promised) }
        var unsent = Set(batch.done.map(\.token))
        do {
            try await keep(batch)
            unsent = await send(batch.receipts)
            if let failure = batch.failure {
                await noteFailure(failure, saying: "cannot write chunks for members", in: &batch)
            }
        } catch {
            let text = "cannot store \(Wording.count(batch.holdings.count, "chunk")) for members"
            batch.holdings = []
            await noteFailure(error, saying: text, in: &batch)
        }
        try? await grace.limit { [batch, unsent] in await settle(batch, unsent: unsent) }
    }

    /// - Parameter unsent: tokens of the deliveries whose receipts did not go out.
    private func settle(_ batch: Batch, unsent: Set<String>) async {
        await refuse(batch.refused)
        await batch.heartbeat.end()
        // An instalment comes again if any of its requests is to.
        var settlements: [String: (delivery: Delivery, settlement: Settlement)] = [:]
        for delivery in batch.done {
            let isRepeated = unsent.contains(delivery.token) && delivery.attempt < TicketRule.attemptsMax
            settlements[delivery.token] = (delivery, isRepeated ? Self.afterFailure : .done)
        }
        for (delivery, settlement) in batch.later { settlements[delivery.token] = (delivery, settlement) }
        let all = settlements.sorted { $0.key < $1.key }.map(\.value)
        // What cannot be settled comes again, and is known then.
        try? await context.fabric.settle(all.filter { $0.settlement == .done }.map(\.delivery), .done)
        for one in all where one.settlement != .done {
            try? await context.fabric.settle([one.delivery], one.settlement)
        }
    }

    private func keep(_ batch: Batch) async throws {
        try await context.changes.changing(Set(batch.holdings.map(\.key))) {
            try await batch.writer.commit(batch.holdings)
        }
        context.counters.update {
            $0.stored += batch.holdings.count
            $0.storedBytes += batch.holdings.reduce(0) { $0 + Int64($1.size) }
        }
    }

    /// Sends receipts, each mailbox for itself: one that is full or closed must not keep others from theirs. Returns the
    /// tokens of the deliveries whose receipts could not be sent.
    private func send(_ receipts: [(postbox: Postbox, receipt: SignedReceipt, delivery: Delivery)]) async -> Set<
        String
    > {
        var unsent: Set<String> = []
        for (postbox, own) in Dictionary(grouping: receipts, by: \.postbox) {
            do {
                for some in own.map(\.receipt).pages(of: ReceiptEnvelope.receiptsMax) {
                    let sealed = try ReceiptEnvelope.seal(some, to: postbox.mailbox)
                    try await grace.limit { try await context.fabric.send(sealed, to: postbox) }
                }
            } catch {
                context.note(
                    Note(
                        .receiptsUnsent,
                        "cannot send \(Wording.count(own.count, "receipt")) to node \(postbox.member.short): \(error)"))
                unsent.formUnion(own.map(\.delivery.token))
            }
        }
        return unsent
    }
}

extension HolderContext {
    /// The receipt for what this node holds, in answer to whatever came with `mailbox`: the same bytes whenever that comes.
    func receipt(
        chunk: ChunkID, terms: HoldingTerms, leaseUntil: Timestamp, mailbox: MailboxID
    ) -> SignedReceipt {
        Receipt(
            chunk: chunk, node: keys.id, agreementKey: keys.agreementKey,
            addressee: Addressee(
                retrievalKey: terms.retrievalKey, ownershipKey: terms.ownershipKey, mailbox: mailbox),
            size: terms.size, slot: terms.slot, leaseUntil: leaseUntil, label: settings.label
        ).signed(by: keys.identity)
    }
}
