import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// Takes store requests from the lanes and from the node's own queue: verify, decide, fetch, wrap, make durable, send the
/// receipt, and only then settle the ticket.
package struct AcceptChunks: Sendable {
    let context: HolderContext
    private let room = PromisedRoom()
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
            let toFetch = try await choose(candidates, at: address, into: &batch)
            await fetch(toFetch, into: &batch)
        } catch {
            // The index, the disk or the host does not answer: the tickets come again, here or elsewhere.
            context.note(
                Note(.chunksRefused, "cannot accept \(Wording.count(candidates.count, "chunk")) from members: \(error)")
            )
            let left = candidates.map { ($0.delivery, Self.afterFailure) }
            return Batch(writer: batch.writer, heartbeat: batch.heartbeat, done: dropped, later: left)
        }
        return batch
    }

    private func verified(_ deliveries: [Delivery], dropping done: inout [Delivery]) -> [Candidate] {
        var candidates: [Candidate] = []
        var mailboxes: Set<MailboxID> = []
        for delivery in deliveries {
            do {
                guard let member = delivery.sender else { throw MessageError.badSignature }
                let requests = try Instalment(delivered: delivery.payload).requests.map(StoreRequest.verified)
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

    /// One batch at a time: what it promises is known to the next.
    private func choose(
        _ candidates: [Candidate], at address: TicketAddress, into batch: inout Batch
    ) async throws -> [Candidate] {
        try await room.turn.lock()
        defer { room.turn.unlock() }
        let holdings = try await context.index.holdings(of: candidates.map(\.request.chunk))
        // The promises first: what becomes a holding in between is counted twice rather than not at all.
        let promised = room.bytes
        let balance = try await context.balance()
        var free = (balance ?? 0) - promised.values.reduce(0, +)
        var usage = try await context.index.usageByMember()
        var toFetch: [Candidate] = []
        var fetchedFor: [HoldingKey: Postbox] = [:]
        for candidate in candidates {
            let all = holdings[candidate.request.chunk, default: []]
            let held = all.first { $0.key == candidate.key }
            let others = all.filter { $0.key != candidate.key }
            var facts = try await facts(candidate, at: address, held: held, others: others.count, free: free)
            let tags = context.quotaTags(of: candidate.member)
            facts.memberClaims = others.count { $0.memberTag.map(tags.contains) == true }
            facts.grantLeft =
                context.grantLeft(to: candidate.member, usage) - promised[candidate.member, default: 0]
                - batch.promised[candidate.member, default: 0]
            // Promises may be counted twice, so only what is certain leads to a deletion or a refusal.
            var certain = facts
            certain.freeBytes += promised.values.reduce(0, +)
            certain.grantLeft += promised[candidate.member, default: 0]
            if balance != nil, fetchedFor[candidate.key] == nil {
                let freed = try await context.makeRoom(for: candidate.request, of: tags, certain)
                facts.add(freed)
                certain.add(freed)
                free = facts.freeBytes
                if freed.own > 0 { usage = try await context.index.usageByMember() }
            }
            switch TicketRule.decide(candidate.request, facts) {
            case .store where fetchedFor[candidate.key] == nil:
                fetchedFor[candidate.key] = candidate.postbox
                let size = PromisedRoom.bytes(for: candidate.request.size)
                free -= size
                batch.promised[candidate.member, default: 0] += size
                toFetch.append(candidate)
            case .store where fetchedFor[candidate.key] != candidate.postbox && facts.attempt < TicketRule.attemptsMax:
                // Each run needs its own receipt, and the earlier one may have been killed with the bytes.
                batch.later.append((candidate.delivery, .later(.milliseconds(300))))
            case .store: leave(candidate, .held, facts, in: &batch)
            case .drop(let reason):
                context.counters.drop(reason)
                batch.done.append(candidate.delivery)
            case .leave(let reason) where reason.isOfSpace && balance != nil && candidate.request.node != nil:
                if TicketRule.decide(candidate.request, certain) == .store, facts.attempt < TicketRule.attemptsMax {
                    batch.later.append((candidate.delivery, .later(.milliseconds(300))))
                } else {
                    batch.refused.append((candidate.postbox, candidate.request.chunk))
                    leave(candidate, reason, facts, in: &batch)
                }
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
        room.promise(batch.promised)
        return toFetch
    }

    private func facts(
        _ candidate: Candidate, at address: TicketAddress, held: Holding?, others: Int, free: Int64
    ) async throws -> TicketRule.Facts {
        let request = candidate.request
        let terms = try? held.map { try HoldingTerms.open($0.sealedTerms[...], by: context.keys, key: $0.key) }
        var groupTaken = false
        if let tag = context.keys.groupTag(request.group) {
            groupTaken = try await context.index.hasGroup(tag, otherThan: request.chunk)
        }
        var facts = TicketRule.Facts(
            node: context.keys.id, address: address, attempt: candidate.delivery.attempt,
            held: held.map { ($0.state, terms?.slot ?? -1) }, isOwn: await context.isOwn(request.mailbox),
            groupTaken: groupTaken, otherClaims: others, freeBytes: free, now: context.time.now)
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
        defer { room.redeem(batch.promised) }
        var unsent = Set(batch.done.map(\.token))
        do {
            try await keep(batch)
            unsent = await send(batch.receipts)
        } catch {
            context.note(
                Note(
                    .chunksRefused, "cannot store \(Wording.count(batch.holdings.count, "chunk")) for members: \(error)"
                )
            )
        }
        await grace.limit { [unsent] in await settle(batch, unsent: unsent) }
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
                    try await grace.limit { await send(sealed, to: postbox) }.get()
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

    private func send(_ sealed: [UInt8], to postbox: Postbox) async -> Result<Void, FabricError> {
        do throws(FabricError) {
            try await context.fabric.send(sealed, to: postbox)
            return .success(())
        } catch {
            return .failure(error)
        }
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
