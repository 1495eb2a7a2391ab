import Foundation
import Glibc
import QuloudServices
import QuloudSystem
import QuloudTestKit
import Testing

/// A rehearsal against a real S3 server that misbehaves on request; see Tests/Buckets/faulty_server.py.
@Suite struct BucketRehearsalTests {
    /// As in s3_servers.py.
    private static let keyID = "GK" + String(repeating: "1a", count: 12)
    private static let secret = String(repeating: "5e", count: 32)

    /// The server ends with its input.
    private func withServer(_ body: (_ endpoint: String) async throws -> Void) async throws {
        let (process, input, output) = (Process(), Foundation.Pipe(), Foundation.Pipe())
        _ = fcntl(input.fileHandleForWriting.fileDescriptor, F_SETFD, FD_CLOEXEC)
        process.executableURL = URL(fileURLWithPath: "/usr/bin/python3")
        process.arguments = ["-E", "-B", "\(Checkout.root)/Tests/Buckets/faulty_server.py"]
        process.standardInput = input
        process.standardOutput = output
        try process.run()
        defer { try? input.fileHandleForWriting.close() }
        let line = await BlockingPool(label: "test.s3", width: 1).run { output.fileHandleForReading.availableData }
        try await body(String(decoding: line, as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines))
    }

    @Test(.timeLimit(.minutes(10))) func aBucketThatListsOutOfOrderPassesItsRehearsal() async throws {
        let folder = try TestFolder()
        mkdir(folder.path + "/files", 0o700)
        try folder.write("files/letter", "Dear all")
        try folder.write("key", "access_key=\(Self.keyID)\nsecret_key=\(Self.secret)\n")
        chmod(folder.path + "/key", 0o600)
        @discardableResult func quloud(_ arguments: String..., mayFail: Bool = false) async throws -> Outcome {
            let outcome = try await Program.run(
                arguments + ["--config", folder.path + "/node.toml"], home: folder.path)
            try #require(mayFail || outcome.exit == .code(0), "\(outcome)")
            return outcome
        }
        try await withServer { endpoint in
            try await quloud("init", "--data-dir", folder.path + "/data")
            try await quloud(
                "stores", "add", "cloud", "s3://backups/nas", "--endpoint", endpoint, "--region", "eu-central-1",
                "--credentials", folder.path + "/key")
            try await quloud("backup", folder.path + "/files")
            let fault = """
                fault='GET ? 999 unordered'
                curl -sSf -X PUT --aws-sigv4 aws:amz:eu-central-1:s3 -u \(Self.keyID):\(Self.secret) --data-binary "$fault" \
                    -H "x-amz-content-sha256: $(printf %s "$fault" | sha256sum | cut -c-64)" \(endpoint)/backups/faults
                """
            try #require(try await Program.shell(fault, home: folder.path, [:]).exit == .code(0))
            for form in ["--full", "--light"] {
                let rehearsal = try await quloud("drill", "--recovery", form, mayFail: true)
                let status = try await quloud("status", "--json", mayFail: true).object(StatusReport.self)
                let alarms = status.findings.filter { $0.severity >= .attention && $0.name != .nodeStopped }
                let survives = status.owner?.recoverability?.backups.allSatisfy(\.survivesMachineLoss) == true
                let seen =
                    "catalog lacks \(status.owner?.stores?.first?.lackingChunks ?? -1), "
                    + "alarms [\(alarms.compactMap(\.name?.rawValue).joined(separator: " "))], "
                    + "from the phrase \(survives ? "yes" : "NO")"
                try #require(seen == "catalog lacks 0, alarms [], from the phrase yes", "\(seen): \(rehearsal)")
                #expect(rehearsal.exit == .code(0), "\(rehearsal)")
            }
        }
    }
}
