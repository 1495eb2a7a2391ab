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
    package func filePages(in directory: SystemPath) -> Pages<CachedFile, CatalogError> {
        Pages { last async throws(CatalogError) in
            try await cached(in: directory, from: last?.nextName ?? [], limit: 1024)
        }
    }

    /// What is remembered of some files.
    /// - Parameter names: in order.
    package func cached(
        _ names: [[UInt8]], in directory: SystemPath
    ) async throws(CatalogError) -> [[UInt8]: CachedFile] {
        let wanted = Set(names)
        var files: [[UInt8]: CachedFile] = [:]
        var rest = names[...]
        while let first = rest.first {
            let limit = min(rest.count, 1024)
            let page = try await cached(in: directory, from: first, limit: limit)
            for file in page where wanted.contains(file.name) { files[file.name] = file }
            guard page.count == limit, let last = page.last else { break }
            rest = rest.drop { !last.name.lexicographicallyPrecedes($0) }
        }
        return files
    }

    package func directoryPages(of size: Int) -> Pages<SystemPath, CatalogError> {
        Pages { last async throws(CatalogError) in try await directories(after: last, limit: size) }
    }
}
