import QuloudCore
import QuloudCrypto
import QuloudS3
import QuloudTestKit
import QuloudTestTraits
import Testing

@Suite(.serialized) struct BucketConformanceTests {
    @Test(
        .enabled(if: TestServer.areInstalled, "the S3 servers are not installed"),
        arguments: isLongForm ? ["garage", "seaweedfs"] : ["garage"])
    func conformsOnARealServer(_ kind: String) async throws {
        try await TestServer.with(kind) { server in
            try await checkRules(server)
            try await checkLongListing(server)
            try await checkWrongPlaces(server)
        }
    }

    @Test func conformsWithShortAndEmptyPages() async throws { try await TestServer.with("faulty", checkRules) }

    private func checkRules(_ server: TestServer) async throws {
        for rule in BlobStoreConformance.allCases {
            let address = "s3://backups/rules/\(rule.rawValue)"
            await #expect(throws: Never.self, "\(rule)") {
                try await rule.check {
                    PortUnderTest<any BlobStore>(
                        try await server.store(address), reopen: { try await server.store(address) },
                        setAway: {
                            try await Self.move(
                                $0 ? address : address + "-away", $0 ? address + "-away" : address, server)
                        })
                }
            }
        }
    }

    private static func move(_ from: String, _ to: String, _ server: TestServer) async throws {
        let (source, target) = (try server.client(from), try server.client(to))
        #expect(try await target.list(limit: 1) { $0 } == [], "something was written in the store's place")
        for key in try await source.list(limit: 100, { $0 }) {
            try await target.put(key, try await source.get(key, at: 0, count: 4 << 20)?.bytes ?? [])
            try await source.delete(key)
        }
    }

    private func checkLongListing(_ server: TestServer) async throws {
        let (store, entropy) = (try await server.store(), SeededEntropy(seed: 1))
        let names = (0..<1100).map { _ in PackID.drawn(from: entropy) }.sorted()
        try await store.put(names.map { NamedBlob(name: $0, bytes: [1]) })
        #expect(try await store.packs(after: nil, limit: 5000) == names)
        #expect(try await store.packs(after: names[20], limit: 1050) == Array(names[21..<1071]))
        for position in (0..<20).map({ _ in PackID.drawn(from: entropy) }) {
            #expect(try await store.packs(after: position, limit: 9) == Array(names.filter { $0 > position }.prefix(9)))
        }
    }

    private func checkWrongPlaces(_ server: TestServer) async throws {
        let stores = [
            ("403", BucketBlobStore(try server.client(secret: "wrong"), id: TestServer.storeID)),
            ("NoSuchBucket", BucketBlobStore(try server.client("s3://missing/some"), id: TestServer.storeID)),
            ("no longer has", BucketBlobStore(try server.client("s3://backups/other"), id: TestServer.storeID)),
            ("contains store", BucketBlobStore(try server.client(), id: StoreID(Bytes32()))),
        ]
        for (reason, store) in stores {
            await expectAbsent(saying: reason) { try await store.content(of: .numbered(1)) }
            await expectAbsent(saying: reason) { try await store.packs(after: nil, limit: 1) }
            await expectAbsent(saying: reason) { try await store.put([NamedBlob(name: .numbered(1), bytes: [1])]) }
        }
        let marker = BucketMarker(try server.client())
        #expect(try await marker.find(for: TestServer.node, expecting: nil) == TestServer.storeID)
        await expectAbsent(saying: "another node") { try await marker.find(for: NodeID(Bytes32()), expecting: nil) }
        await expectAbsent(saying: "not empty") {
            try await BucketMarker(server.client("s3://backups")).find(for: TestServer.node, expecting: nil)
        }
    }
}
