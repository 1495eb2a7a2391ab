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
        return try last.index < log.tail || last.entry().fact != fact ? fact : nil
    }

    private func current() async throws -> [RecoverySource] {
        let stores = context.stores.all.map(\.store).filter { $0.role != nil }.map(RecoverySource.init)
        let (peers, hasPeers) = try await peers()
        let members = peers.filter { context.kind(of: $0) == .member }.sorted()
        let labels = Dictionary(try await context.catalog.nodes().map { ($0.id, $0.label) }) { $1 }
        let named = members.map { node in
            let label = labels[node] ?? context.destinations[node].label
            return RecoverySource(
                member: node, name: context.peerName(of: node) ?? (label.isEmpty ? node.short : label))
        }
        let all = stores + (named.isEmpty && hasPeers ? [.network] : named)
        guard all.encoded.count > Self.sizeMax else { return all }
        // The settings name the stores too.
        let fewer = stores + (hasPeers ? [.network] : [])
        return fewer.encoded.count > Self.sizeMax ? fewer.filter { !$0.kind.isStore } : fewer
    }

    /// A head is drafted before the receipts of its backup are in, so those that have offered space count too.
    private func peers() async throws -> (known: Set<NodeID>, hasAny: Bool) {
        guard !context.settings.isAlone else { return ([], false) }
        let holding = try await context.holdingNodes()
        let offering = context.destinations.nodes { $0.kind.isPeer && $0.freeBytes ?? 0 > 0 }
        let others = [context.ownNode, context.policy.exportDisk?.node].compactMap(\.self)
        // In a large network, most of those never get a chunk.
        guard offering.count <= HolderGroup.smallNetworkMax else { return (holding, true) }
        let peers = holding.union(offering).subtracting(others)
        return (peers, !peers.isEmpty)
    }
}
