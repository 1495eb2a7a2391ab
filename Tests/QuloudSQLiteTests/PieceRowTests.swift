import QuloudCore
import QuloudCrypto
import QuloudSQLite
import QuloudTestKit
import Testing

/// The pieces of a chunk share a row, and still behave as chunks of their own.
@Suite struct PieceRowTests {
    private static let released = Schema(
        name: "catalog", applicationID: Schema.ownerCatalog.applicationID,
        steps: Schema.ownerCatalog.steps.filter { $0.format <= 4 })

    private func count(_ rows: String, at path: String) throws -> Int? {
        try Database.open(at: path, schema: .ownerCatalog).first("SELECT count(*) FROM \(rows)") { $0.int(0) }
    }

    @Test func piecesTakeLittleMoreThanTheirIDs() async throws {
        try await withTemporaryFolder { folder in
            let catalog = try await SQLiteOwnerCatalog.open(at: folder + "/catalog")
            let empty = try Database.open(at: folder + "/catalog", schema: .ownerCatalog).size
            let chunks = try (1...500).map { number in
                try Sample.cut(number) { .drawn(from: SeededEntropy(seed: $0)) }
            }
            try await catalog.prepare(chunks)
            let bytes = try Database.open(at: folder + "/catalog", schema: .ownerCatalog).size - empty
            // The chunk's own row is in that, too. With a row each, a piece took 150 bytes.
            #expect(bytes / (500 * 8) < 75)
            let found = try await catalog.pieces(of: chunks.map(\.chunk.id))
            #expect(chunks.allSatisfy { found[$0.chunk.id] == $0.pieces })
            try await catalog.letGo(chunks.map(\.chunk.id))
            #expect(try count("pieces", at: folder + "/catalog") == 0)
            #expect(try count("chunk_ids", at: folder + "/catalog") == 0)
        }
    }

    /// An own store takes the whole chunk before it is cut for peers. Its settings may even have changed since.
    @Test func piecesThatComeLaterOrAreCutOtherwiseKeepTheirKeys() async throws {
        let catalog = try await SQLiteOwnerCatalog.inMemory()
        let (late, other) = (try Sample.cut(1), try Sample.cut(2, needed: 2, of: 3))
        try await catalog.prepare([late, Sample.cut(2)].map { PreparedChunk(chunk: $0.chunk, source: []) })
        try await catalog.prepare([late, other, Sample.prepared(3)])
        let found = try await catalog.pieces(of: [late.chunk.id, other.chunk.id])
        #expect(found == [late.chunk.id: late.pieces, other.chunk.id: other.pieces])
        #expect(try await catalog.numbers(of: [.numbered(3)]) == [.numbered(3): 14])
    }

    @Test(arguments: [1, 2] as [UInt64]) func countersAgreeWithTheTwin(seed: UInt64) async throws {
        let (catalog, twin) = (try await SQLiteOwnerCatalog.inMemory(), InMemoryOwnerCatalog())
        let entropy = SeededEntropy(seed: seed)
        // Some lie across the end of a block.
        let chunks = try (1...20).map { try Sample.cut($0, needed: 2, of: 4) }
        let ids = chunks.flatMap { [$0.chunk.id] + $0.pieces.map(\.id) }
        let states: [ReplicaState] = [.valid, .unproved, .lost(.silent, at: Timestamp(seconds: 300))]
        for one in [catalog, twin] as [any OwnerCatalog] {
            try await one.prepare(chunks)
            try await one.setRole(.extra, of: Sample.node(5))
        }
        for round in 0..<40 {
            let replicas = (0..<20).map { _ in
                let piece = UInt64(100 * entropy.int(in: 1..<21) + entropy.int(in: 0..<4))
                return Sample.replica(piece, on: UInt64(entropy.int(in: 0..<6)), states[entropy.int(in: 0..<3)])
            }
            for one in [catalog, twin] as [any OwnerCatalog] {
                try await one.record(replicas.map { Sample.accepted($0) })
                try await one.letGo(replicas.prefix(2).map(\.id))
                if round == 30 { try await one.letGo([chunks[3].chunk.id, chunks[12].chunk.id]) }
            }
            guard round % 5 == 4 else { continue }
            #expect(try await catalog.summary() == twin.summary(), "round \(round)")
            #expect(try await catalog.chunks(ids) == twin.chunks(ids), "round \(round)")
            #expect(try await catalog.pendingReleases() == twin.pendingReleases(), "round \(round)")
            let all = try await catalog.replicas(after: nil, on: nil, limit: 999)
            #expect(try await twin.replicas(after: nil, on: nil, limit: 999) == all, "round \(round)")
        }
        try await catalog.checkIntegrity()
    }

    @Test(arguments: [1, 9]) func anIDThatCannotBeFoundIsDamage(number: Int) async throws {
        try await withTemporaryFolder { folder in
            let catalog = try await SQLiteOwnerCatalog.open(at: folder + "/catalog")
            try await catalog.prepare([Sample.cut(1)])
            try await catalog.close()
            try await IntegrityCheck.run(at: folder + "/catalog")
            let database = try Database.open(at: folder + "/catalog", schema: .ownerCatalog)
            try database.run("UPDATE chunk_ids SET prefix = x'0102030405' WHERE number = ?", .integer(number))
            try database.close()
            let error = await #expect(throws: DatabaseError.self) {
                try await IntegrityCheck.run(at: folder + "/catalog")
            }
            #expect(error?.kind == .damaged)
        }
    }

    /// - Parameter isOdd: the first piece is not as long as its chunk's row says, so those keys have to be kept.
    @Test(arguments: [
        ("32ad664", "host", false), ("700d8c3", "host", false), ("db7b956", "host", false), ("db7b956", "host", true),
        ("db7b956-stores", "anna", false),
    ])
    func aReleasedCatalogKeepsEveryChunkAndPiece(fixture: String, node: String, isOdd: Bool) async throws {
        try await withTemporaryFolder { folder in
            let archive = Checkout.path("Tests/Compatibility/fixtures/\(fixture).tar.gz")
            try Shell.run("tar -xzf '\(archive)' -C '\(folder)' --wildcards '*\(node)/data/catalog.sqlite*'")
            let path = "\(folder)/\(node)/data/catalog.sqlite"
            let old = try Database.open(at: path, schema: Self.released)
            if isOdd {
                try old.run(
                    "UPDATE chunks SET plain_size = 1 WHERE number = (SELECT min(number) FROM chunks WHERE whole)")
            }
            let before = try old.rows(Self.chunksOfFormat4, map: Self.chunk)
            try old.close()

            let catalog = try await SQLiteOwnerCatalog.open(at: path)
            let ids = before.map(\.chunk.id)
            let (chunks, numbers) = (try await catalog.chunks(ids), try await catalog.numbers(of: ids))
            for (number, expected) in before {
                var found = try #require(chunks[expected.id])
                (found.fingerprint, found.recipe, found.pieces, found.successor) = (nil, nil, nil, nil)
                #expect(found == expected)
                #expect(numbers[expected.id] == number)
            }
            #expect(try await catalog.lastChunkNumber() == before.last?.number)
            let cut = Set(before.compactMap(\.chunk.piece?.chunk))
            #expect(!cut.isEmpty)
            #expect(try count("pieces WHERE content_key IS NULL", at: path) == cut.count - (isOdd ? 1 : 0))
            try await catalog.checkIntegrity()
        }
    }

    private static let chunksOfFormat4 = """
        SELECT number, id, epoch, content_key, plain_size, sealed_size, purpose, quorum, live, created_at, kept, piece,
            (SELECT id FROM chunks w WHERE w.number = c.whole)
        FROM chunks c ORDER BY number
        """

    private static func chunk(_ row: Row) throws(DatabaseError) -> (number: Int, chunk: CatalogChunk) {
        var chunk = CatalogChunk(
            id: ChunkID(try row.bytes32(1)), epoch: EpochID(UInt64(bitPattern: row.integer(2))), fingerprint: nil,
            contentKey: try row.bytes32(3), plainSize: row.int(4), sealedSize: row.int(5),
            purpose: row.int(6) == 0 ? .data : .metadata, quorum: row.int(7), liveReplicas: row.int(8),
            createdAt: row.time(9))
        chunk.storeCopies = row.int(10)
        if !row.isNull(11) { chunk.piece = PiecePlace(row.int(11), of: ChunkID(try row.bytes32(12))) }
        return (row.int(0), chunk)
    }
}

extension Database {
    fileprivate var size: Int {
        get throws {
            let pages = try first("PRAGMA page_count") { $0.int(0) } ?? 0
            return pages * (try first("PRAGMA page_size") { $0.int(0) } ?? 0)
        }
    }
}

extension Sample {
    /// A chunk with pieces as they are really cut. Their ids are those of the numbers from 100 times the chunk's on.
    static func cut(
        _ number: UInt64, needed: Int = 4, of total: Int = 8, id: (UInt64) -> ChunkID = { .numbered($0) }
    ) throws -> PreparedChunk {
        func row(_ id: ChunkID, _ key: Bytes32, _ plainSize: Int, _ sealedSize: Int, quorum: Int) -> CatalogChunk {
            CatalogChunk(
                id: id, epoch: chunk(number).epoch, fingerprint: nil, contentKey: key, plainSize: plainSize,
                sealedSize: sealedSize, purpose: .data, quorum: quorum, createdAt: Timestamp(seconds: 50))
        }
        var whole = row(id(100 * number + 99), chunk(number).contentKey, 700_000, 710_000, quorum: total)
        whole.pieces = PieceCounts(needed: needed, total: total)
        let cutter = try #require(PieceCutter(whole))
        let pieces = (0..<total).map { place in
            var piece = row(
                id(100 * number + UInt64(place)), cutter.key(of: place), cutter.length, cutter.pieceSize, quorum: 1)
            piece.piece = PiecePlace(place, of: whole.id)
            return piece
        }
        return PreparedChunk(chunk: whole, source: [], pieces: pieces)
    }
}
