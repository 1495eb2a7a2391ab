import QuloudCore
import Synchronization

/// What a holder did when it was asked for its copy of a chunk, and did not deliver it.
package struct RetrievalFault: Codable, Sendable, Equatable {
    enum Kind: String, Codable, Sendable { case denial, damage, doubt }

    private let chunk: String
    private let node: String
    /// Tells the copy from one that was placed later.
    private let since: Int64
    private let kind: Kind

    /// nil for an error that says nothing about the copy.
    init?(_ replica: Replica, _ error: any Error) {
        switch error {
        case RetrievalError.notHeld: kind = .denial
        case RetrievalError.damaged: kind = .damage
        case RetrievalError.wrongBytes, RetrievalError.busy: kind = .doubt
        default: return nil
        }
        (chunk, node, since) = (replica.chunk.description, replica.node.description, replica.since.milliseconds)
    }

    /// What a node says of its copy counts, whatever it was asked for; one that failed otherwise is challenged next.
    func change(to replica: Replica, _ terms: LossRule.Terms) -> ReplicaChange {
        switch kind {
        case .denial: ReplicaChange(replica, LossRule.verb(for: replica, .denial, terms))
        case .damage: ReplicaChange(replica, LossRule.verb(for: replica, .damage, terms))
        case .doubt: ReplicaChange(replica, .hasten(to: terms.now))
        }
    }

    /// Records faults that another process of this machine has met.
    package static func record(_ faults: [RetrievalFault], in context: OwnerContext) async throws(CatalogError) {
        let known = try await context.catalog.replicas(of: faults.compactMap { ChunkID(hex: $0.chunk) })
        let changes = faults.compactMap { fault in
            ChunkID(hex: fault.chunk).flatMap { known[$0] }?
                .first { $0.node.description == fault.node && $0.since.milliseconds == fault.since }
                .map { fault.change(to: $0, context.terms) }
        }
        try await context.apply(verdicts: changes)
    }
}

/// What has gone wrong with fetching in this process.
package final class RetrievalFaults: Sendable {
    private let kept = Mutex<[RetrievalFault]?>(nil)
    private let unavailable = Atomic(0)

    /// From now on faults are kept, because this process works on a copy of the catalog and has to pass them on.
    package func startKeeping() { kept.withLock { $0 = $0 ?? [] } }

    /// nil unless they are kept.
    package var all: [RetrievalFault]? { kept.withLock { $0 } }

    /// How often no holder delivered a chunk.
    package var failures: Int { unavailable.load(ordering: .relaxed) }

    func note(_ fault: RetrievalFault) { kept.withLock { $0?.append(fault) } }
    func noteFailure() { unavailable.add(1, ordering: .relaxed) }
}
