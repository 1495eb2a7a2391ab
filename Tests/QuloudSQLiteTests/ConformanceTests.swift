import QuloudCore
import QuloudSQLite
import QuloudStores
import QuloudTestKit
import Testing

/// Every suite, against the adapter on disk.
@Suite struct SQLiteConformanceTests {
    @Test(arguments: ChunkIndexConformance.allCases)
    func indexConforms(to rule: ChunkIndexConformance) async throws {
        try await withTemporaryFolder { folder in
            let path = folder + "/index.sqlite"
            // Each head is one fsync, so few are to fill it.
            try await rule.check {
                let index = try await SQLiteChunkIndex.open(at: path)
                return PortUnderTest(index) {
                    try await index.close()
                    return try await SQLiteChunkIndex.open(at: path)
                }
            }
        }
    }

    @Test(arguments: WitnessStoreConformance.allCases)
    func witnessStoreConforms(to rule: WitnessStoreConformance) async throws {
        try await withTemporaryFolder { folder in
            let path = folder + "/index.sqlite"
            try await rule.check {
                let index = try await SQLiteChunkIndex.open(at: path)
                return PortUnderTest(index) {
                    try await index.close()
                    return try await SQLiteChunkIndex.open(at: path)
                }
            }
        }
    }

    @Test(arguments: WitnessCatalogConformance.allCases)
    func witnessesConform(to rule: WitnessCatalogConformance) async throws {
        try await withTemporaryFolder { folder in try await rule.check { try await Self.catalog(in: folder) } }
    }

    @Test(arguments: ChunkCatalogConformance.allCases)
    func chunksConform(to rule: ChunkCatalogConformance) async throws {
        try await withTemporaryFolder { folder in try await rule.check { try await Self.catalog(in: folder) } }
    }

    @Test(arguments: ReplicaCatalogConformance.allCases)
    func replicasConform(to rule: ReplicaCatalogConformance) async throws {
        try await withTemporaryFolder { folder in try await rule.check { try await Self.catalog(in: folder) } }
    }

    @Test(arguments: ReleaseCatalogConformance.allCases)
    func releasesConform(to rule: ReleaseCatalogConformance) async throws {
        try await withTemporaryFolder { folder in try await rule.check { try await Self.catalog(in: folder) } }
    }

    @Test(arguments: CustodyCatalogConformance.allCases)
    func custodyLogsConform(to rule: CustodyCatalogConformance) async throws {
        try await withTemporaryFolder { folder in try await rule.check { try await Self.catalog(in: folder) } }
    }

    @Test(arguments: LayoutCatalogConformance.allCases)
    func layoutsConform(to rule: LayoutCatalogConformance) async throws {
        try await withTemporaryFolder { folder in try await rule.check { try await Self.catalog(in: folder) } }
    }

    @Test(arguments: SnapshotCatalogConformance.allCases)
    func snapshotsConform(to rule: SnapshotCatalogConformance) async throws {
        try await withTemporaryFolder { folder in try await rule.check { try await Self.catalog(in: folder) } }
    }

    @Test(arguments: FileCacheConformance.allCases)
    func fileCacheConforms(to rule: FileCacheConformance) async throws {
        try await withTemporaryFolder { folder in try await rule.check { try await Self.catalog(in: folder) } }
    }

    @Test(arguments: LogSpoolConformance.allCases)
    func logSpoolConforms(to rule: LogSpoolConformance) async throws {
        try await withTemporaryFolder { folder in
            let path = folder + "/logs.sqlite"
            try await rule.check {
                let spool = try await SQLiteLogSpool.open(at: path)
                return PortUnderTest(spool) {
                    try await spool.close()
                    return try await SQLiteLogSpool.open(at: path)
                }
            }
        }
    }

    static func catalog(in folder: String) async throws -> PortUnderTest<any OwnerCatalog> {
        let path = folder + "/catalog.sqlite"
        let catalog = try await SQLiteOwnerCatalog.open(at: path)
        return PortUnderTest(catalog) {
            try await catalog.close()
            return try await SQLiteOwnerCatalog.open(at: path)
        }
    }
}

/// Every suite, against the twin in memory.
@Suite struct TwinConformanceTests {
    @Test(arguments: BlobStoreConformance.allCases)
    func blobStoreConforms(to rule: BlobStoreConformance) async throws {
        try await rule.check {
            let store = InMemoryBlobStore()
            return PortUnderTest(store, reopen: { store }, setAway: { store.setAbsent($0) })
        }
    }

    @Test(arguments: ChunkIndexConformance.allCases)
    func indexConforms(to rule: ChunkIndexConformance) async throws {
        try await rule.check {
            let index = InMemoryChunkIndex()
            return PortUnderTest(index) { index }
        }
    }

    @Test(arguments: WitnessStoreConformance.allCases)
    func witnessStoreConforms(to rule: WitnessStoreConformance) async throws {
        try await rule.check {
            let store = InMemoryWitnessStore()
            return PortUnderTest(store) { store }
        }
    }

    @Test(arguments: WitnessCatalogConformance.allCases)
    func witnessesConform(to rule: WitnessCatalogConformance) async throws { try await rule.check(Self.catalog) }

    @Test(arguments: ChunkCatalogConformance.allCases)
    func chunksConform(to rule: ChunkCatalogConformance) async throws { try await rule.check(Self.catalog) }

    @Test(arguments: ReplicaCatalogConformance.allCases)
    func replicasConform(to rule: ReplicaCatalogConformance) async throws { try await rule.check(Self.catalog) }
    @Test(arguments: ReleaseCatalogConformance.allCases)
    func releasesConform(to rule: ReleaseCatalogConformance) async throws { try await rule.check(Self.catalog) }

    @Test(arguments: CustodyCatalogConformance.allCases)
    func custodyLogsConform(to rule: CustodyCatalogConformance) async throws { try await rule.check(Self.catalog) }

    @Test(arguments: LayoutCatalogConformance.allCases)
    func layoutsConform(to rule: LayoutCatalogConformance) async throws { try await rule.check(Self.catalog) }

    @Test(arguments: SnapshotCatalogConformance.allCases)
    func snapshotsConform(to rule: SnapshotCatalogConformance) async throws { try await rule.check(Self.catalog) }

    @Test(arguments: FileCacheConformance.allCases)
    func fileCacheConforms(to rule: FileCacheConformance) async throws { try await rule.check(Self.catalog) }

    @Sendable static func catalog() async throws -> PortUnderTest<any OwnerCatalog> {
        let catalog = InMemoryOwnerCatalog()
        return PortUnderTest(catalog) { catalog }
    }
}
