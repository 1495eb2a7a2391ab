import QuloudCore
import QuloudCrypto

/// Holders without space.
extension Placer {
    /// Offers refused chunks to other holders at once. Ignores anything that is not a genuine refusal.
    func takeRefusal(_ payload: [UInt8]) async throws {
        guard payload.count <= Limits.messageSizeMax, let opened = try? mailbox.keys.open(payload),
            let refusal = try? SpaceRefusal.verified(opened, for: mailbox.id)
        else { return }
        // A holder that was slow to announce itself may have space.
        let candidates = try await search.all(for: [])
        var steps: [(ChunkID, ChunkPlacement.Step)] = []
        let outstanding = outstanding()
        for id in refusal.chunks {
            guard let flight = flights[id], flight.placement.refuse(refusal.node) else { continue }
            context.destinations.apply(.full(nil), to: refusal.node)
            forgetPassage(of: flight, to: refusal.node)
            let others = usable(candidates, for: flight.order, outstanding: outstanding)
            let step = flight.placement.replaceRefusers(from: isOutOfSpace ? [] : others, now: context.time.uptime)
            steps.append((id, step))
        }
        try await perform(steps)
    }

    /// Whether an order need not go to the broker, because the run is ending or every holder would refuse it.
    func isHopeless(_ order: Order) async -> Bool {
        let candidates = await search.found
        let size = order.sealed.count
        guard size > Limits.smallChunkSizeMax, !candidates.isEmpty, candidates.allSatisfy({ $0.freeBytes < size })
        else {
            return isOutOfSpace
        }
        context.destinations.apply(.full(nil), to: candidates.map(\.node))
        return true
    }

    /// Ends a run that cannot succeed. It first waits for the tickets that are out, since a copy whose receipt is not
    /// recorded would use up the quota and could not be pruned.
    func stopIfOutOfSpace() async throws {
        guard isOutOfSpace, !flights.values.contains(where: \.isPublished) else { return }
        throw try await DestinationsFull(refusing, in: context)
    }
}
