import QuloudCore

/// The sources that the history names, so that a recovery from any one of them learns of all the others.
package struct NamedSources: Sendable {
    private let context: OwnerContext
    /// What fits into one entry of the log: about 60 members.
    private static let sizeMax = 4000

    package init(_ context: OwnerContext) { self.context = context }

    /// What the custody log lists; nil if an earlier release wrote it, or that part of it is missing.
    /// - Throws: `WireError` if the record is malformed; `CatalogError`, `CustodyError`.
    package func logged() async throws -> [RecoverySource]? {
        guard let leaf = try await context.catalog.lastLeaf(of: .extended, about: ExtensionRecord.sources),
            case .extended(_, let content) = try leaf.entry().fact
        else { return nil }
        return try [RecoverySource](encoded: content)
    }

    /// What other branches of a forked history list. A recovery has proposed their entries again.
    /// - Throws: `WireError` if a record is malformed; `CatalogError`.
    package func ofOtherBranches() async throws -> [RecoverySource] {
        try await proposed().flatMap { try [RecoverySource](encoded: $0) }
    }

    private func proposed() async throws -> [[UInt8]] {
        try await context.catalog.proposals(limit: .max).compactMap {
            guard case .extended(ExtensionRecord.sources, let content) = $0.entry.fact else { return nil }
            return content
        }
    }

    /// The members that a broker host's log has as holders. No other log of an earlier release names any.
    package func admittedHolders() async throws -> [RecoverySource] {
        let holders = try await context.catalog.toldMembers().values.filter { $0.roles.contains(.hold) }
        return holders.sorted { $0.node < $1.node }.map { RecoverySource(member: $0.node, name: $0.name) }
    }

    /// The record for the next head, if one is due. It is repeated once it has left the log's tail, which is in the
    /// snapshot list: older parts of the log may be on the very holders that are off.
    func fact(for log: CustodyLog) async throws -> CustodyFact? {
        guard context.settings.namesSources else { return nil }
        let fact = CustodyFact.extended(name: ExtensionRecord.sources, content: try await current().encoded)
        guard let last = try await context.catalog.lastLeaf(of: .extended, about: ExtensionRecord.sources) else {
            return fact
        }
        guard try last.index >= log.tail && last.entry().fact == fact else { return fact }
        // Another branch's list must not have the last word.
        return try await proposed().isEmpty ? nil : fact
    }

    /// Whether a member has joined whom the log does not name. A recovery from a store would not wait for it.
    package func lacksMember() async throws -> Bool {
        // A log with gaps takes no entries.
        guard context.settings.namesSources, !context.settings.isAlone,
            try await context.catalog.custody().missing.isEmpty
        else { return false }
        let named: [RecoverySource]?
        do { named = try await logged() } catch is WireError { named = [] }
        guard let named, !named.contains(.network) else { return false }
        let members = try await current(mayAsk: false).filter { !$0.kind.isStore }
        return !Set(members.map(\.id)).isSubset(of: named.map(\.id))
    }

    private func current(mayAsk: Bool = true) async throws -> [RecoverySource] {
        let stores = context.stores.all.map(\.store).filter { $0.role != nil }.map(RecoverySource.init)
        let peers = context.settings.isAlone ? [] : try await peers(mayAsk: mayAsk)
        let all = stores + peers
        guard all.encoded.count > Self.sizeMax else { return all }
        let network: [RecoverySource] = peers.isEmpty ? [] : [.network]
        // The settings name the stores too.
        return (stores + network).encoded.count > Self.sizeMax ? network : stores + network
    }

    /// A head is drafted before the receipts of its backup are in, so members that offer space count too.
    private func peers(mayAsk: Bool) async throws -> [RecoverySource] {
        let disks = try await context.exportDisks()
        let unaskable = disks.union(context.destinations.nodes(where: \.isRemoved))
        let allHolding = try await context.holdingNodes()
        let holding = allHolding.subtracting(unaskable)
        var offers = context.destinations.table.records
            .filter { $1.kind.isPeer && $1.freeBytes ?? 0 > 0 && !unaskable.contains($0) }.mapValues(\.label)
        if holding.isEmpty, offers.isEmpty, mayAsk {
            guard let found = try await firstOffers() else { return [.network] }
            offers = found.filter { !unaskable.contains($0.key) }
        }
        if let own = context.ownNode { offers[own] = nil }
        // In a large network, most of those never get a chunk.
        let peers = holding.union(offers.count > HolderGroup.smallNetworkMax ? [] : Array(offers.keys))
        let labels = Dictionary(try await context.catalog.nodes().map { ($0.id, $0.label) }) { $1 }
        let members = peers.filter { context.kind(of: $0) == .member }.sorted().map { node in
            let label = labels[node] ?? offers[node] ?? ""
            let name = context.peerName(of: node) ?? (label.isEmpty ? node.short : label)
            return RecoverySource(member: node, name: name)
        }
        // Some member is going to import what is on an export's disk.
        let isExported = context.policy.exportDisk != nil || !disks.isDisjoint(with: allHolding)
        let hasPeers = !holding.isEmpty || !offers.isEmpty || isExported
        return members.isEmpty && hasPeers ? [.network] : members
    }

    /// The labels of the holders with space. A small first backup drafts its head before any has announced itself.
    /// - Returns: nil if they cannot be asked. The upload reports why.
    private func firstOffers() async throws -> [NodeID: String]? {
        do {
            let takers = try await Discovery(context).holders().filter(\.takesChunks)
            return Dictionary(takers.map { ($0.node, $0.label) }) { $1 }
        } catch  where error is FabricError || error is ClockIsOff {
            try Task.checkCancellation()
            return nil
        }
    }
}
