import QuloudCore
import QuloudMembership
import QuloudOwner

/// `quloud audit`: holders prove now that they have every byte.
package struct AuditRequest: Operation {
    package static let name = "audit"
    package static let fabricNeed = FabricNeed.always
    package var canPause: Bool { true }

    /// Replicas drawn at random; nil: all.
    package var sample: Int?
    /// The beginning of a node's id; nil: every node.
    package var node: String?
    /// The beginning of a chunk's id; nil: every chunk.
    package var chunk: String?
    /// True for per-chunk proofs wherever the source is unchanged. Older commands do not send it.
    package var fromSource: Bool?

    package init(sample: Int? = nil, node: String? = nil, chunk: String? = nil, fromSource: Bool? = nil) {
        self.fromSource = fromSource
        self.sample = sample
        self.node = node
        self.chunk = chunk
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> AuditReport {
        let owner = try node.owner()
        let known = try await owner.context.catalog.nodes()
        let chosen = try self.node.map {
            try (try? owner.store(named: $0))?.id ?? node.friends.node(called: $0) ?? Self.node($0, among: known)
        }
        try await owner.context.stores.awaitOpening.value { $0 == chosen }
        let stores = owner.context.stores.all.filter { $0.store.role != nil && (chosen == nil || chosen == $0.id) }
        let damaged = try await owner.checkOnRequest(stores)
        for store in damaged {
            let text = "some of its files are damaged or missing; the node writes them again"
            emit(.note(NoteReport(isWarning: true, subject: "store \(store.store.name)", text: text)))
        }
        let scope: Audit.Scope = sample.map { .sample($0) } ?? .all(on: chosen)
        let prefix = chunk?.lowercased() ?? ""
        let isWanted: @Sendable (ChunkID) -> Bool = { $0.description.hasPrefix(prefix) }
        let (result, took) = try await owner.timed {
            try await owner.audit(
                scope, only: prefix.isEmpty ? nil : isWanted, fromSource: fromSource == true,
                observer: OperationEvent.observer(emit))
        }
        // Proofs of all replicas end the alarm, but not for damage that this very audit has found.
        for store in damaged { try await owner.context.noteLosses(0, at: store.id) }
        let nodes = try await owner.context.catalog.nodes()
        var report = AuditReport(
            result, labels: Dictionary(nodes.map { ($0.id, $0.label) }, uniquingKeysWith: { $1 }),
            grace: owner.context.settings.grace, took: took)
        if let sample {
            let holders = try await owner.context.catalog.summary().byNode.count { $0.replicas.counting > 0 }
            report.detection = AuditSchedule.detection(sample: sample, lostFraction: 0.01, holders: holders)
        }
        if result.challenged == 0, self.node == nil, chunk == nil {
            report.chunksWithoutReplica = try await owner.lostChunkCount()
        }
        for holder in try await owner.context.catalog.summary().byNode where holder.isIncompatible {
            guard let row = report.silent.firstIndex(where: { $0.node == holder.node.id.description }) else { continue }
            report.silent[row].isIncompatible = true
        }
        report.name(by: node.friends, in: owner.context)
        if !stores.isEmpty {
            report.stores = try await owner.storeStatusesAfterWork()?.filter { one in
                stores.contains { $0.store.name == one.name }
            }
            let unanswered = stores.filter { result.unansweredStores.contains($0.id) }.map(\.store.name)
            report.unansweredStores = unanswered.isEmpty ? nil : unanswered
            let listed = report.stores?.filter {
                $0.bucket != nil && $0.state == .attached && $0.failing?.of(.listing) == nil && chosen == nil
            }
            report.listedStores = listed?.map(\.name)
            if owner.context.settings.isAlone, owner.context.stores.all.count == 1 {
                report.onlyStore = stores.first?.store.name
            }
        }
        return report
    }

    private static func node(_ prefix: String, among nodes: [KnownNode]) throws(Failure) -> NodeID {
        let matching = nodes.map(\.id).filter { $0.description.hasPrefix(prefix.lowercased()) }
        guard let node = matching.first, matching.count == 1 else {
            throw Failure(
                .failed,
                matching.isEmpty
                    ? "no holder has the name or id \(prefix)" : "\(prefix) matches the ids of several holders",
                hint: "run `quloud status` to list the holders")
        }
        return node
    }
}

package struct AuditReport: Codable, Sendable, Equatable {
    package var challenged: Int
    package var valid: Int
    package var undecided: Int
    package var lost: [ReplicaReport]
    package var silent: [SilentNodeReport]
    /// How long a holder may be offline before its copies are declared lost.
    package var graceSeconds: Double
    /// Excess copies that were released on holders that came back online.
    package var released: Int
    /// Chunks that were re-created from local files to check the proofs.
    package var fromSource: Int
    /// Copies that were verified with an aggregate proof, which needs no local data.
    package var bySums: Int
    /// Bytes that holders read to answer the audit.
    package var provenBytes: Int64
    /// The probability that this sample detects a holder that lost 1 % of its copies; nil if all were audited.
    package var detection: Double?
    /// Chunks that have no copy left; present only if there was nothing to audit.
    package var chunksWithoutReplica: Int?
    package var seconds: Double
    /// Always empty: an audit waits for slow holders.
    package var slow: [SlowNodeReport] = []
    /// Copies whose holders did not answer or postponed the proof; at most 10,000. `silent` has the full counts.
    package var suspect: [ReplicaReport]?
    /// Always 0. It exists for scripts written against the first release.
    package var fromReplicas: Int? = 0
    /// Copies that were verified with a per-chunk proof, against the chunks that `fromSource` counts.
    package var byChunkProof: Int?
    /// Holders that were not checked, because the broker is unreachable and there is no direct link to them.
    package var unasked: [UnaskedNodeReport]?
    /// The broker was unreachable during the audit. A repair has to wait until it is back.
    package var wasBrokerUnreachable: Bool?
    /// The own stores that the audit was for; nil if there are none. Only attached ones were checked.
    package var stores: [StoreStatus]?
    /// Buckets that were only listed, because reading them costs money.
    package var listedStores: [String]?
    /// Stores that stopped answering during the audit; nil if there are none.
    package var unansweredStores: [String]?
    /// Holders and stores that answered, but could not read some replicas; nil if there are none.
    package var postponed: [PostponedNodeReport]?
    /// The name of the node's only store, if it has no holders either.
    package var onlyStore: String?
}

package struct UnaskedNodeReport: Codable, Sendable, Equatable, NamedNode {
    package var node: String
    package var label: String
    /// The holder's copies that this audit would have checked.
    package var replicas: Int
    package var name: String?
}

package struct PostponedNodeReport: Codable, Sendable, Equatable, NamedNode {
    package var node: String
    package var label: String
    /// The replicas that it could not read.
    package var replicas: Int
    /// What is wrong with it, if that is known.
    package var problem: String?
    package var name: String?
}

package struct SlowNodeReport: Codable, Sendable, Equatable, NamedNode {
    package var node: String
    package var label: String
    /// The fraction of the full audit that is done, from 0 to 1.
    package var share: Double
    package var name: String?
}

/// A node that did not answer, or not to challenges.
package struct SilentNodeReport: Codable, Sendable, Equatable, NamedNode {
    package var node: String
    package var label: String
    /// The holder's copies that this audit would have checked.
    package var replicas: Int
    package var silentSeconds: Double
    /// The holder is online, but does not answer audits.
    package var owesProof: Bool
    /// How far the holder's clock is ahead (negative if behind), if that prevents the audit.
    package var clockLeadSeconds: Double?
    /// The holder's copies that this audit declared lost.
    package var givenUp: Int
    package var name: String?
    /// The holder is online, and reports that its store does not work.
    package var isStoreUnusable: Bool?
    /// The holder is online, but has no protocol version in common with this node.
    package var isIncompatible: Bool?
}

extension AuditReport {
    fileprivate mutating func name(by friends: FriendBook, in context: OwnerContext) {
        func name<Row: NamedNode>(_ rows: [Row]) -> [Row] {
            var rows = rows
            rows.name(by: friends, isStranger: context.isStranger)
            for (index, row) in rows.enumerated() {
                if let store = NodeID(hex: row.node).flatMap({ context.stores[$0] }) {
                    rows[index].name = store.store.name
                }
            }
            return rows
        }
        lost = name(lost)
        suspect = suspect.map(name)
        silent = name(silent)
        unasked = unasked.map(name)
        postponed = postponed.map(name)?.map { row in
            var row = row
            row.problem = NodeID(hex: row.node).flatMap { context.destinations[$0].cause?.message }
            return row
        }
    }

    fileprivate init(
        _ result: AuditResult, labels: [NodeID: String], grace: Duration, took: Duration
    ) {
        self.init(
            challenged: result.challenged, valid: result.valid, undecided: result.undecided,
            lost: result.lost.map { ReplicaReport($0, label: labels[$0.node] ?? "") },
            silent: result.silent.sorted { $0.key < $1.key }.map {
                SilentNodeReport($0.key, $0.value, label: labels[$0.key] ?? "")
            }, graceSeconds: grace.inSeconds, released: result.released, fromSource: result.fromSource,
            bySums: result.bySums, provenBytes: result.provenBytes,
            seconds: took.inSeconds)
        byChunkProof = result.byChunkProof
        wasBrokerUnreachable = result.wasBrokerAway
        // A holder that has none of the copies in question takes nothing from the audit.
        let missed = result.unasked.filter { $0.value > 0 }.sorted { $0.key < $1.key }
        unasked = missed.map {
            UnaskedNodeReport(node: $0.key.description, label: labels[$0.key] ?? "", replicas: $0.value)
        }
        let unread = result.postponed.sorted { $0.key < $1.key }.map {
            PostponedNodeReport(node: $0.key.description, label: labels[$0.key] ?? "", replicas: $0.value)
        }
        postponed = unread.isEmpty ? nil : unread
        suspect = result.suspect.map { finding in
            var replica = ReplicaReport(finding, label: labels[finding.node] ?? "")
            if case .suspect = finding.state {} else { replica.reason = "the holder did not answer" }
            return replica
        }
    }
}

extension SilentNodeReport {
    fileprivate init(_ node: NodeID, _ silent: AuditResult.SilentNode, label: String) {
        self.init(
            node: node.description, label: label, replicas: silent.replicas,
            silentSeconds: silent.silence.lasting.inSeconds, owesProof: silent.silence.owesProof,
            clockLeadSeconds: silent.clockLead?.inSeconds, givenUp: silent.givenUp,
            isStoreUnusable: silent.isStoreUnusable ? true : nil)
    }
}
