import QuloudCore
import QuloudS3
import QuloudTestKit
import Testing

@Suite struct BucketFaultTests {
    /// Its key contains "/00/".
    private let blob = NamedBlob(name: .numbered(1), bytes: [1, 2, 3])
    private let transient = [
        "503:SlowDown", "500:InternalError", "400:RequestTimeout", "409:OperationAborted", "502:", "200:InternalError",
        "drop", "cut", "portal", "400:RequestRateLimitExceeded",
    ]
    private let lasting = [
        "403:AccessDenied", "403:InvalidAccessKeyId", "403:RequestTimeTooSkewed", "403:InvalidObjectState",
        "404:NoSuchBucket", "400:ExpiredToken", "507:", "403:\(TestServer.keyID)", "redirect", "proxy",
    ]

    private func withStore(_ body: (TestServer, BucketBlobStore) async throws -> Void) async throws {
        try await TestServer.with("faulty") { server in
            let store = try await server.store()
            try await store.put([blob])
            try await body(server, store)
        }
    }

    @Test func transientFaultsAreRetried() async throws {
        try await withStore { server, store in
            for fault in transient {
                try await server.inject(
                    ["PUT /00/", "GET /00/", "GET ?", "DELETE /"].map { "\($0) 2 \(fault)\n" }.joined())
                try await store.remove([blob.name])
                try await store.put([NamedBlob(name: blob.name, bytes: Array(fault.utf8))])
                #expect(try await store.content(of: blob.name) == Array(fault.utf8))
                #expect(try await store.packs(after: nil, limit: 9) == [blob.name])
            }
        }
    }

    @Test func aPolicyAgainstUnsignedPayloadsIsObeyed() async throws {
        try await TestServer.with("faulty") { server in
            let client = try server.client()
            let pack = [UInt8](repeating: 7, count: S3Client.objectMax + 1)
            try await server.inject("PUT /pack 99 signed")
            for name in ["pack1", "pack2"] { try await client.put(name, pack) }
            #expect(try await server.requests().count { $0.contains("/pack") } == 3, "only the first is tried unsigned")
        }
    }

    @Test func aServerErrorForOneObjectIsNotAnOutage() async throws {
        try await withStore { server, store in
            try await server.inject("GET /00/ 99 503:SlowDownRead")
            let error = await #expect(throws: BlobStoreError.self) { try await store.size(of: blob.name) }
            #expect(error?.kind == .failed)
            let ports = try await server.requests().filter { $0.contains("/00/") }.map { $0.prefix { $0 != " " } }
            #expect(Set(ports).count == ports.count, "each attempt has a new connection")
            try await server.inject("GET /00/ 99 503:SlowDown\nGET /format 99 503:SlowDown")
            await expectAbsent { try await store.size(of: blob.name) }
        }
    }

    @Test func anObjectWhoseDownloadBreaksOffIsNotAnOutage() async throws {
        try await withStore { server, store in
            try await server.inject("GET /00/ 99 cut")
            let error = await #expect(throws: BlobStoreError.self) { try await store.content(of: blob.name) }
            #expect(error?.kind == .failed && error?.cause == .unreadable)
            #expect(server.time.pauses.reduce(.zero, +) < .seconds(1))
            try await server.inject("GET / 99 cut")
            await expectAbsent { try await store.content(of: blob.name) }
        }
    }

    @Test func throttlingBacksOffAndHonoursRetryAfter() async throws {
        try await withStore { server, store in
            try await server.inject("GET /00/ 99 429:SlowDown")
            await expectAbsent(saying: "SlowDown") { try await store.content(of: blob.name) }
            let pauses = server.time.pauses
            #expect(pauses.count == 5 && pauses == pauses.sorted() && pauses[4] > pauses[0] * 8)
            try await server.inject("GET /00/ 1 wait")
            #expect(try await store.content(of: blob.name) == blob.bytes)
            #expect(server.time.pauses.last == .seconds(7))
        }
    }

    @Test func onlyNoSuchKeyInTheRightStoreMeansGone() async throws {
        try await withStore { server, store in
            for fault in transient.filter({ !$0.hasPrefix("50") }) + lasting + ["unframed"]
            where fault != "403:InvalidObjectState" && fault != "cut" {
                try await server.inject("GET /00/ 99 \(fault)")
                await expectAbsent { try await store.content(of: blob.name) }
                if lasting.contains(fault) { #expect(try await server.requests().count == 1, "\(fault)") }
            }
            try await server.inject("GET / 99 404:NoSuchKey")
            await expectAbsent { try await store.content(of: blob.name) }
            try await server.inject("GET /00/ 1 404:NoSuchKey")
            #expect(try await store.content(of: blob.name) == blob.bytes)
        }
    }

    @Test func anArchivedObjectSaysNothingAboutTheOthers() async throws {
        try await withStore { server, store in
            try await server.inject("GET /00/ 99 403:InvalidObjectState")
            let error = await #expect(throws: BlobStoreError.self) { try await store.content(of: blob.name) }
            #expect(error?.kind == .failed && error?.isArchived == true)
        }
    }

    @Test func aKeyThatMayNotDeleteIsToldWhatItNeeds() async throws {
        try await TestServer.with("faulty") { server in
            var settings = try server.client().settings
            settings.terms = .ownStore
            let client = S3Client(settings, time: server.time)
            client.use(
                try S3Credentials(file: Array("access_key=\(TestServer.keyID)\nsecret_key=\(TestServer.secret)".utf8)))
            try await server.inject("DELETE / 99 403:AccessDenied\nPUT / 99 403:AccessDenied")
            await expectAbsent(saying: "s3:DeleteObject") { try await client.delete("old") }
            await expectAbsent(saying: "--lock-for") { try await client.delete("old") }
            await expectAbsent(saying: "its permissions") { try await client.put("new", [1]) }
            try await server.inject("DELETE / 99 403:RequestTimeTooSkewed")
            await expectAbsent(saying: "clock") { try await client.delete("old") }
        }
    }

    @Test func oneUnconfirmedWriteFailsTheCommit() async throws {
        try await withStore { server, store in
            for (number, fault) in (transient + lasting).enumerated() where fault != "507:" {
                try await server.inject("PUT \(PackID.numbered(UInt64(number))) 99 \(fault)")
                await expectAbsent { try await store.put((0..<20).map { NamedBlob(name: .numbered($0), bytes: [1]) }) }
            }
        }
    }

    @Test func aCopyThatFailsLateKeepsTheOriginal() async throws {
        try await withStore { server, store in
            try await server.inject("PUT quarantine 99 200:InternalError")
            await expectAbsent { try await store.quarantine(blob.name) }
            #expect(try await store.content(of: blob.name) == blob.bytes)
        }
    }

    @Test func aBrokenListingIsNeverTakenForAShortOne() async throws {
        try await withStore { server, store in
            try await store.put([NamedBlob(name: .numbered(2), bytes: [1])])
            for fault in ["endless", "tokenless", "broken-xml", "portal", "404:NoSuchBucket"] {
                try await server.inject("GET ? 99 \(fault)")
                await expectAbsent { try await store.packs(after: nil, limit: 9) }
            }
        }
    }

    @Test func anOversizedObjectCanBeQuarantined() async throws {
        try await withStore { server, store in
            try await server.client().put("00/\(blob.name)", [UInt8](repeating: 0, count: 2 << 20))

            try await store.quarantine(blob.name)
            #expect(try await store.content(of: blob.name) == nil)
        }
    }

    @Test func aStalledRequestIsRepeatedOrCancelled() async throws {
        try await withStore { server, store in
            try await server.inject("GET /00/ 1 stall")
            #expect(try await server.client(stall: 2).get("00/\(blob.name)") == blob.bytes)
            try await server.inject("GET /00/ 1 stall")
            let reading = Task { [blob] in try await store.content(of: blob.name) }
            while try await server.requests().isEmpty {}
            reading.cancel()
            await expectAbsent(saying: "cancelled") { try await reading.value }
        }
    }

    @Test func anUploadThatStandsStillIsSentAgainSoon() async throws {
        try await TestServer.with("faulty") { server in
            let client = try server.client(stall: 3)
            try await server.inject("PUT /pack 1 stall")
            let start = ContinuousClock.now
            try await client.put("pack", [UInt8](repeating: 7, count: 4 << 20))
            #expect(ContinuousClock.now - start < .seconds(client.settings.stallSeconds(sending: 4 << 20) - 10))
            #expect(try await server.requests().count { $0.contains("/pack") } >= 2)
        }
    }

    @Test func connectionsAreReusedAndBatchesWrittenInParallel() async throws {
        try await withStore { server, store in
            try await server.inject("PUT /00/ 4 together")
            for _ in 0..<10 { _ = try await store.content(of: blob.name) }
            #expect(Set(try await server.requests().map { $0.prefix { $0 != " " } }).count == 1)
            try await withThrowingTaskGroup(of: Void.self) { group in
                for number: UInt64 in 0..<4 { group.addTask { try await store.write([1], as: .numbered(number)) } }
                try await group.waitForAll()
            }
            #expect(server.time.pauses.isEmpty)
        }
    }

    @Test func aSessionTokenIsSigned() async throws {
        try await withStore { server, _ in
            let client = try server.client(extra: "aws_session_token = " + String(repeating: "a/+=", count: 300))
            #expect(try await client.get("00/\(blob.name)") == blob.bytes)
        }
    }
}
