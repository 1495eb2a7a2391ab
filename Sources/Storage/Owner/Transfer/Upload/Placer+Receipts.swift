import QuloudCore
import QuloudCrypto

/// What comes from holders.
extension Placer {
    /// Receives and counts until all is settled.
    func collect() async throws {
        while !(closed && queued == 0) {
            try Task.checkCancellation()
            let asked = context.time.uptime
            let deliveries = try await session.receipts(limit: Self.batch, wait: .milliseconds(250))
            quiet.note(poll: context.time.uptime - asked, now: context.time.uptime)
            if !deliveries.isEmpty { try await take(deliveries) }
            let ticked = context.time.uptime
            try await tick()
            quiet.note(poll: context.time.uptime - ticked, now: context.time.uptime)
            try await gather(after: deliveries.count)
            try await stopIfOutOfSpace()
        }
        try await stopIfOutOfSpace()
    }

    func take(_ deliveries: [[UInt8]]) async throws {
        // A minute's receipts count as received at its beginning.
        if !(Duration.zero...Duration.seconds(60)).contains(context.clock.now.since(reception.since)) {
            reception = Reception(context)
        }
        var accepted: [AcceptedReplica] = []
        var done: [ChunkID] = []
        var others: [[UInt8]] = []
        for delivery in deliveries {
            guard let opened = try? ReceiptEnvelope.open(delivery, with: mailbox.keys, isOwn: !target.isPeers) else {
                others.append(delivery)
                continue
            }
            for signed in opened.genuine { accept(signed, into: &accepted, done: &done) }
        }
        if !accepted.isEmpty {
            try await context.catalog.record(accepted)
            summary.replicas += accepted.count
            confirmed(accepted.count)
        }
        await settle(done)
        for delivery in others { try await takeRefusal(delivery) }
    }

    func accept(_ signed: SignedReceipt, into accepted: inout [AcceptedReplica], done: inout [ChunkID]) {
        let receipt = signed.receipt
        guard receipt.node != context.ownNode, context.believes(receipt.node, labelled: receipt.label) else { return }
        guard let flight = flights[receipt.chunk] else { return acceptLate(signed, into: &accepted) }
        guard flight.placement.mayAnswer(receipt.node), counts(receipt, by: flight.rule) else { return }
        let family = flight.order.chunk.piece?.chunk
        if let family, families[family]?.nodes.contains(receipt.node) == true {
            // It has another piece, and would be lost with two.
            return surplus[receipt.node, default: []].append(receipt.chunk)
        }
        let now = context.time.uptime
        if let passage = flight.passages.removeValue(forKey: receipt.node) {
            context.destinations.measure(receipt.node) { $0.upload.end(passage, now: now) }
        }
        let step = flight.placement.accept(receipt.node, slot: receipt.slot, now: now)
        // Only what brings the run forward: a node that vouches again and again must not keep it from giving up.
        if step == .counted || step == .completed {
            quiet.end(now: now)
            idle = .zero
            confirming.insert(receipt.node)
            if let family { families[family]?.noteHolder(receipt.node) }
        }
        switch step {
        case .counted: accepted.append(AcceptedReplica(signed, reception))
        case .completed:
            accepted.append(AcceptedReplica(signed, reception))
            done.append(receipt.chunk)
        case .surplus: surplus[receipt.node, default: []].append(receipt.chunk)
        case .known: break
        }
    }

    /// What does not count is no word on anything: no replica stands on it, and none is let go for it.
    func counts(_ receipt: Receipt, by rule: ReceiptRule) -> Bool {
        switch rule.judge(receipt, now: context.time.now) {
        case .counts: return true
        case .foreign: summary.foreignReceipts += 1
        case .ended: summary.endedReceipts += 1
        }
        return false
    }

    /// A receipt for a chunk that was left incomplete still helps; one for a complete chunk is surplus.
    func acceptLate(_ signed: SignedReceipt, into accepted: inout [AcceptedReplica]) {
        let receipt = signed.receipt
        guard let left = incomplete[receipt.chunk], left.placement.mayAnswer(receipt.node),
            counts(receipt, by: left.rule), left.missing > 0,
            !left.closedTo.contains(receipt.node),
            left.family.map({ families[$0]?.nodes.contains(receipt.node) != true }) ?? true
        else { return }
        if let family = left.family { families[family]?.noteHolder(receipt.node) }
        incomplete[receipt.chunk]?.missing -= 1
        incomplete[receipt.chunk]?.closedTo.insert(receipt.node)
        accepted.append(AcceptedReplica(signed, reception))
    }
}
