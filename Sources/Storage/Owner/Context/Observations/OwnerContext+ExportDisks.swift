import QuloudCore

/// A disk from `export` counts as a holder until its chunks turn up at a member, but nobody can ask it anything.
extension OwnerContext {
    package func note(exportDisk node: NodeID) async throws(CatalogError) {
        try await catalog.keep([1], as: .exportDisk, of: node.description)
    }

    package func exportDisks() async throws(CatalogError) -> Set<NodeID> {
        Set(try await catalog.observations(.exportDisk).keys.compactMap { NodeID(hex: $0) })
    }
}
