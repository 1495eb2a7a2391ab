extension ReplicaCatalog {
    /// The replicas on one node, or on all nodes for nil.
    package func replicaPages(on node: NodeID?, of size: Int) -> Pages<Replica, CatalogError> {
        Pages { last async throws(CatalogError) in
            try await replicas(after: last.map { ($0.chunk, $0.node) }, on: node, limit: size)
        }
    }
}

extension ChunkCatalog {
    package func pagesBelowQuorum(of size: Int) -> Pages<CatalogChunk, CatalogError> {
        Pages { last async throws(CatalogError) in try await chunksBelowQuorum(after: last?.id, limit: size) }
    }
}

extension FileCache {
    package func directoryPages(of size: Int) -> Pages<SystemPath, CatalogError> {
        Pages { last async throws(CatalogError) in try await directories(after: last, limit: size) }
    }
}
