import QuloudCore

/// An audit of everything that has not ended. For terabytes it takes hours, so the next one goes on from it.
package struct FullAudit: Observation {
    package static let kind = ObservationKind.fullAudit
    /// After so long, what it proved is too old to count for another.
    private static let lifetime: Duration = .seconds(3 * 86_400)

    let began: Timestamp

    init(began: Timestamp) { self.began = began }
    package init(from reader: inout WireReader) throws(WireError) { began = try reader.timestamp() }
    package func write(to writer: inout WireWriter) { writer.put(began) }

    /// Those that are not too old, by holder.
    static func all(in context: OwnerContext) async throws(CatalogError) -> [NodeID: FullAudit] {
        var audits: [NodeID: FullAudit] = [:]
        for (subject, audit) in try await context.observed(FullAudit.self) {
            guard let node = NodeID(hex: subject), (.zero..<lifetime).contains(context.time.now.since(audit.began))
            else { continue }
            audits[node] = audit
        }
        return audits
    }

    /// How many of a holder's replicas it has proved.
    func proved(on node: NodeID, in context: OwnerContext) async throws(CatalogError) -> Int {
        try await context.catalog.proofs(on: node, after: began, upTo: context.time.now)
    }

    /// The share that is done, for each holder at which one is under way.
    package static func progress(in context: OwnerContext) async throws(CatalogError) -> [NodeID: Double] {
        let audits = try await all(in: context)
        guard !audits.isEmpty else { return [:] }
        var shares: [NodeID: Double] = [:]
        for holder in try await context.catalog.summary().byNode {
            guard let proved = try await audits[holder.node.id]?.proved(on: holder.node.id, in: context) else {
                continue
            }
            shares[holder.node.id] = Double(proved) / Double(max(holder.replicas.counting, 1))
        }
        return shares
    }
}

extension Audit {
    /// Goes through all replicas in the order of their holders' disks.
    func auditAll(on node: NodeID?, only wanted: (@Sendable (ChunkID) -> Bool)?, resumes: Bool) async throws {
        let summary = try await context.catalog.summary()
        let holders = (summary.byNode + summary.stores.map(\.holder)).filter {
            mayChallenge($0.node.id) && (node == nil || node == $0.node.id)
        }
        if wanted == nil { progress.update { $0.total = holders.reduce(0) { $0 + $1.replicas.counting } } }
        let large = holders.filter { resumes && $0.replicas.counting >= context.settings.largeFrom }.map(\.node.id)
        let earlier = try await FullAudit.all(in: context).filter { large.contains($0.key) }
        let losses = try await context.observed(LossRecord.self)
        for holder in large where earlier[holder] == nil {
            try await context.keep(FullAudit(began: context.time.now), of: holder.description)
        }
        for try await page in context.catalog.replicaPages(on: node, of: Self.pageSize) {
            let open = page.filter { replica in
                replica.state != .valid || earlier[replica.node].map { replica.provenAt <= $0.began } ?? true
            }
            countProvedEarlier(page.count - open.count)
            try await audit(open.filter { wanted?($0.chunk) ?? true })
        }
        for holder in large { try await context.catalog.keep(nil, as: .fullAudit, of: holder.description) }
        if wanted == nil { try await clear(losses, of: answering.subtracting(earlier.keys)) }
    }

    /// Ends the alarm about earlier losses where this audit has proved everything.
    private func clear(_ losses: [String: LossRecord], of audited: Set<NodeID>) async throws(CatalogError) {
        guard !losses.isEmpty, result.suspect.count < AuditResult.suspectMax else { return }
        let clean = audited.filter(mayChallenge).subtracting((result.lost + result.suspect).map(\.node))
        // Other work may have met a loss meanwhile.
        let now = try await context.observed(LossRecord.self)
        for node in clean.sorted().map(\.description) where losses[node] != nil && losses[node] == now[node] {
            try await context.catalog.keep(nil, as: .loss, of: node)
        }
    }

    private func countProvedEarlier(_ count: Int) {
        guard count > 0 else { return }
        result.challenged += count
        result.valid += count
        progress.update {
            $0.challenged += count
            $0.answered += count
        }
    }
}
