import Foundation
import QuloudCore
import QuloudCrypto
import QuloudS3
import QuloudSystem
import QuloudTestKit
import Synchronization
import Testing

/// An S3 server on loopback, which lives as long as a test.
struct TestServer: Sendable {
    static let areInstalled = ProcessInfo.processInfo.environment["QULOUD_TEST_S3"] != nil
    /// As in s3_servers.py.
    static let keyID = "GK" + String(repeating: "1a", count: 12)
    static let secret = String(repeating: "5e", count: 32)
    static let node = NodeID(SHA256.hash([1]))
    static let storeID = StoreID(SHA256.hash([2]))

    let endpoint: S3Endpoint
    let time = SkippedTime()

    /// - Parameter kind: "garage", "seaweedfs" or "faulty".
    static func with(_ kind: String, _ body: (TestServer) async throws -> Void) async throws {
        let root = Checkout.root
        let script = kind == "faulty" ? "Tests/Buckets/faulty_server.py" : "scripts/lib/s3_servers.py"
        let (process, input, output) = (Process(), Foundation.Pipe(), Foundation.Pipe())
        // The server ends with its input, so no other test's child may inherit that.
        _ = fcntl(input.fileHandleForWriting.fileDescriptor, F_SETFD, FD_CLOEXEC)
        process.executableURL = URL(fileURLWithPath: "/usr/bin/python3")
        process.arguments = ["-E", "-B", "\(root)/\(script)", kind]
        process.standardInput = input
        process.standardOutput = output
        try process.run()
        defer { try? input.fileHandleForWriting.close() }
        let line = await BlockingPool(label: "test.s3", width: 1).run { output.fileHandleForReading.availableData }
        try await body(TestServer(endpoint: try #require(S3Endpoint(TextFile.secret(Array(line))))))
    }

    func client(
        _ address: String = "s3://backups/some/prefix", secret: String = secret, extra: String = "", stall: Int = 120,
        busyFor: Duration = .zero
    ) throws -> S3Client {
        var settings = S3Settings(
            address: try #require(BucketAddress(address)), endpoint: endpoint, region: "eu-central-1")
        settings.stallSeconds = stall
        settings.busyFor = busyFor
        let client = S3Client(settings, time: time)
        client.use(try S3Credentials(file: Array("access_key=\(Self.keyID)\nsecret_key=\(secret)\n\(extra)".utf8)))
        return client
    }

    func store(_ address: String = "s3://backups/some/prefix") async throws -> BucketBlobStore {
        let client = try client(address)
        try await BucketMarker(client).write(Self.storeID, for: Self.node)
        return BucketBlobStore(client, id: Self.storeID)
    }

    /// See faulty_server.py.
    func inject(_ faults: String) async throws { try await client().put("faults", Array(faults.utf8)) }

    func requests() async throws -> [String] {
        TextFile.text(try await client().get("requests") ?? []).split(separator: "\n").map(String.init)
    }
}

/// A clock that records pauses instead of making them.
final class SkippedTime: TimeSource {
    private let recorded = Mutex<[Duration]>([])
    var pauses: [Duration] { recorded.withLock { $0 } }
    var now: Timestamp { Timestamp(seconds: 0) }
    var uptime: Duration { pauses.reduce(.zero, +) }

    func sleep(for duration: Duration) async throws { recorded.withLock { $0.append(duration) } }
}

func expectAbsent(
    saying text: String = "", sourceLocation: SourceLocation = #_sourceLocation, _ call: () async throws -> Any?
) async {
    do {
        _ = try await call()
        Issue.record("the call succeeded", sourceLocation: sourceLocation)
    } catch {
        let message = "\(error)"
        #expect((error as? BlobStoreError)?.kind == .absent, sourceLocation: sourceLocation)
        #expect(text.isEmpty || message.contains(text), sourceLocation: sourceLocation)
        #expect(
            ![TestServer.keyID, TestServer.secret].contains { message.contains($0) }, sourceLocation: sourceLocation)
    }
}
