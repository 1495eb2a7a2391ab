import QuloudCore

/// Extends leases before they end. A lease that ended by the owner's books is no loss: its holder is asked all the same, and has
/// the chunk in its trash at least.
package struct RenewLeases: Sendable {
    let context: OwnerContext

    private let isRoutine: Bool

    /// - Parameter isRoutine: leaves for the daily hour what can wait for it.
    package init(_ context: OwnerContext, isRoutine: Bool = false) {
        (self.context, self.isRoutine) = (context, isRoutine)
    }

    /// Renews what ends within half a lease, or ended, or whose guard is half over, of every node as fast as it answers; those that
    /// still run come first.
    /// A node that does not answer is asked once. Returns how many were renewed.
    /// Leases are the holders' time: where this machine's clock is off, theirs tells which end soon.
    package func run() async throws -> Int { try await renewal().renewed }

    struct Renewal: Sendable {
        var renewed = 0
        /// What nodes did not say that they keep.
        var refused = 0

        static func + (one: Renewal, other: Renewal) -> Renewal {
            Renewal(renewed: one.renewed + other.renewed, refused: one.refused + other.refused)
        }
    }

    func renewal() async throws -> Renewal {
        let nodes = try await context.catalog.nextAudits().keys.sorted()
        let renewals = try await nodes.concurrently { try await renew(at: $0) }
        return renewals.reduce(Renewal(), +)
    }

    /// How many leases of replicas that count have ended by this owner's books; at most `most` are counted on each node.
    package func ended(atMost most: Int) async throws(CatalogError) -> Int {
        var count = 0
        for node in try await context.catalog.nextAudits().keys {
            count += try await context.catalog.replicasExpiring(
                from: Timestamp(milliseconds: .min), before: context.clock.now, on: node, after: nil, limit: most
            ).count
        }
        return count
    }

    private func renew(at node: NodeID) async throws -> Renewal {
        let now = context.clock.now
        let lease = min(context.settings.lease, Limits.leaseMax)
        let guardFor = min(context.settings.guardFor, lease)
        let renewedAfter = guardFor > .zero ? guardFor / 2 : lease / 2
        let canWait = isRoutine && renewedAfter >= DailyHour.overdue * 2
        let soon = (canWait ? context.routineDeadline(now) : now).advanced(by: lease - renewedAfter)

        // A node that grants less than it was asked for must not be asked again and again.
        var asked = ChunkSet()
        var holder = try await HolderRenewal(context, at: node)
        for (start, end) in [(now, soon), (Timestamp(milliseconds: .min), now)] {
            var position: (end: Timestamp, chunk: ChunkID)?
            while true {
                try Task.checkCancellation()
                let page = try await context.catalog.replicasExpiring(
                    from: start, before: end, on: node, after: position, limit: Neighbours.chunksMax)
                guard let last = page.last else { break }
                let numbers = try await context.catalog.numbers(of: page.map(\.chunk))
                let open = page.filter { numbers[$0.chunk].map(asked.contains) == false }
                asked.formUnion(ChunkSet(numbers.values))
                guard try await holder.renew(open) else { return holder.sum }
                position = (last.leaseUntil, last.chunk)
            }
        }
        return holder.sum
    }

    /// How many of these the node renewed, each for as long as it granted; `nil` when it does not answer. What it refuses is
    /// challenged at once: only what it says then counts.
    func renew(_ replicas: [Replica], at node: NodeID) async throws -> Int? {

        let replicas = try await context.counting(replicas)
        let known = try await context.handles(of: replicas.map(\.chunk))
        guard !known.isEmpty, known.count == replicas.count else { return 0 }
        let answers = try await unlessHolderFails { try await NodeRequests(context).renew(known, at: node) }
        guard let answers else { return nil }
        let now = context.time.now
        try await context.catalog.apply(
            zip(replicas, answers).map { replica, answer in
                ReplicaChange(replica, answer.standing.map { .lease(until: $0.endsAt) } ?? .hasten(to: now))
            })
        return answers.count { $0.standing != nil }
    }
}
