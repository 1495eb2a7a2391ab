import QuloudCore
import QuloudS3
import QuloudTestKit
import Testing

@Suite struct BucketStateTests {
    @Test func aBusyBucketIsAwaitedUntilItsDeadline() async throws {
        try await TestServer.with("faulty") { server in
            let client = try server.client(busyFor: .seconds(60))
            try await server.inject("PUT /a 10 503:SlowDown")
            try await client.put("a", [1])
            #expect(server.time.uptime > .seconds(10))

            let start = server.time.uptime
            try await server.inject("GET /a 99 503:SlowDown")
            for _ in 0..<3 {
                let error = await #expect(throws: BlobStoreError.self) { try await client.get("a") }
                #expect(error?.cause == .unresponsive)
            }
            let waited = server.time.uptime - start
            #expect(waited >= .seconds(60) && waited < .seconds(61), "the requests share one deadline")

            try await server.inject("GET /a 2 503:SlowDown")
            #expect(try await client.get("b") == nil)
            #expect(try await client.get("a") == [1])
        }
    }

    @Test func aFaultNamesItsCause() async throws {
        let causes: [String: BlobStoreError.Cause] = [
            "403:InvalidAccessKeyId": .refused, "404:NoSuchBucket": .refused, "500:InternalError": .unreadable,
            "drop": .unreachable, "429:SlowDown": .unresponsive,
        ]
        try await TestServer.with("faulty") { server in
            for (fault, cause) in causes {
                try await server.inject("GET /a 99 \(fault)")
                let error = await #expect(throws: BlobStoreError.self) { try await server.client().get("a") }
                #expect(error?.cause == cause, "\(fault)")
            }
        }
    }

    @Test func aWriteBeyondTheCapIsNotRepeated() async throws {
        try await TestServer.with("faulty") { server in
            for fault in ["507:", "403:QuotaExceeded", "400:XMinioAdminBucketQuotaExceeded"] {
                try await server.inject("PUT /a 99 \(fault)")
                let error = await #expect(throws: BlobStoreError.self) { try await server.client().put("a", [1]) }
                #expect(error?.kind == .full)
                #expect(try await server.requests().count == 1)
            }
        }
    }

    @Test func aRangeMayComeWithTheStatusOfAWholeObject() async throws {
        try await TestServer.with("faulty") { server in
            let client = try server.client()
            try await client.put("a", [1, 2, 3, 4])
            try await server.inject("GET /a 99 range-as-200")
            let part = try await client.get("a", at: 1, count: 2)
            #expect(part?.bytes == [2, 3] && part?.objectSize == 4)
        }
    }

    @Test func anUnorderedListingIsSorted() async throws {
        try await TestServer.with("faulty") { server in
            let store = try await server.store()
            let names: [PackID] = (1...7).map { .numbered($0) }
            try await store.put(names.map { NamedBlob(name: $0, bytes: [1]) })
            try await server.inject("GET ? 999 unordered")
            var found: [PackID] = []
            while case let page = try await store.packs(after: found.last, limit: 2), !page.isEmpty { found += page }
            #expect(found == names)
            try await store.remove([names[0]])
            #expect(try await store.packs(after: nil, limit: 1) == [names[1]])
        }
    }
}
