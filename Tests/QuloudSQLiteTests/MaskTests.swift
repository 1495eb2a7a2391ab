import Glibc
import QuloudCore
import QuloudCrypto
import QuloudSQLite
import QuloudTestKit
import QuloudTestTraits
import Testing

/// Chunks that stand alike share their rows, also those that an older version stored.
@Suite struct MaskTests {
    private func count(_ table: String, at path: String, _ schema: Schema) throws -> Int? {
        try Database.open(at: path, schema: schema).first("SELECT count(*) FROM \(table)") { $0.int(0) }
    }

    private func released(_ schema: Schema) -> Schema {
        Schema(name: schema.name, applicationID: schema.applicationID, steps: schema.steps.filter { $0.format < 4 })
    }

    @Test func replicasSplitAndMergeAgain() async throws {
        try await withTemporaryFolder { folder in
            let (path, moment) = (folder + "/catalog", Timestamp(seconds: 100))
            let catalog = try await SQLiteOwnerCatalog.open(at: path)
            let chunks = (1...127).map(Sample.spread)
            let replicas = chunks.map {
                Replica(
                    chunk: $0.id, node: .numbered(5), state: .valid, since: moment, provenAt: moment, nextAudit: moment,
                    leaseUntil: moment)
            }
            try await catalog.prepare(chunks.map { PreparedChunk(chunk: $0, source: []) })
            try await catalog.record(replicas.map { Sample.accepted($0) })
            #expect(try count("replica_rows", at: path, .ownerCatalog) == 2)
            let renewals = replicas.map { ReplicaChange($0, .lease(until: Timestamp(seconds: 900))) }
            try await catalog.apply(Array(renewals[30..<70]))
            #expect(try count("replica_rows", at: path, .ownerCatalog) == 4)
            try await catalog.apply(renewals)
            #expect(try count("replica_rows", at: path, .ownerCatalog) == 2)
            #expect(try await catalog.summary().replicas.valid == 127)
        }
    }

    @Test func aReleasedIndexKeepsEveryField() async throws {
        try await withTemporaryFolder { folder in
            let holdings = Holding.State.allCases.enumerated().map { number, state in
                var holding = Sample.holding(UInt64(number), chunk: 9, group: 3, state, trashedUntil: 7, member: 1)
                if state == .missing { holding.storedSize = 0 }
                return holding
            }
            let old = try Database.open(at: folder + "/index", schema: released(.chunkIndex))
            for one in holdings {
                try old.run(
                    "INSERT INTO holdings VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, NULL, x'01')",
                    .blob(one.key.value.bytes), .blob(one.chunk.value.bytes),
                    .integer(one.size), .integer(one.storedSize), .blob(one.sealedTerms), .blob([3, 3]),
                    .integer(one.leaseUntil.milliseconds), .integer(one.storedAt.milliseconds),
                    .integer(Int(one.state.rawValue)), one.trashedUntil.map { .integer($0.milliseconds) } ?? .null)
            }
            try old.close()
            let (index, twin) = (try await SQLiteChunkIndex.open(at: folder + "/index"), InMemoryChunkIndex())
            try await twin.commit(holdings)
            #expect(try await index.holdings(of: [.numbered(9)])[.numbered(9)] == holdings)
            for one in [index, twin] as [any ChunkIndex] { try await one.remove([holdings[0]]) }
            #expect(try await index.usage() == twin.usage())
            #expect(try await index.usageByMember() == twin.usageByMember())
        }
    }

    @Test(.enabled(if: geteuid() == 0, "mounting needs root")) func aMigrationWithoutSpaceDoesNotBegin() async throws {
        try await withTemporaryFolder { folder in
            guard mount("none", folder, "tmpfs", 0, "size=3m") == 0 else {
                try Test.cancel("mounting is not permitted")
            }
            defer { _ = umount2(folder, Int32(MNT_DETACH)) }
            let old = try Database.open(at: folder + "/index", schema: released(.chunkIndex))
            try old.run("INSERT INTO stock_records VALUES (x'01', zeroblob(1000000))")
            try old.close()
            let error = await #expect(throws: ChunkIndexError.self) {
                try await SQLiteChunkIndex.open(at: folder + "/index")
            }
            #expect(error?.failure.message.contains("of free space") == true)
            #expect(access(folder + "/index.format-1", F_OK) != 0)
            #expect(try count("stock_records", at: folder + "/index", released(.chunkIndex)) == 1)
        }
    }
}
