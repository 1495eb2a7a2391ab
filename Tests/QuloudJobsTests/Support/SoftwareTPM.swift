import Glibc
import QuloudCore
import QuloudFiles
import QuloudJobs
import QuloudSystem
import QuloudTestKit
import QuloudWorker
import Testing

/// A running swtpm, whose endorsement key is certified by an authority of its own.
struct SoftwareTPM: Sendable {
    static let isInstalled = ["swtpm", "swtpm_setup", "tpm2_quote"].allSatisfy { ConfinedRun.find($0) != nil }

    let folder: String
    let tools: TPMTools
    var connection: String { "swtpm:path=\(folder)/socket" }

    static func with<Value>(bank: String = "sha256", _ body: (SoftwareTPM) async throws -> Value) async throws -> Value
    {
        try await withTemporaryFolder { folder in
            for name in ["state", "ca"] { mkdir("\(folder)/\(name)", 0o700) }
            let authority = [
                "statedir": "", "signingkey": "/key.pem", "issuercert": "/issuer.pem", "certserial": "/serial",
            ]
            try write(authority.map { "\($0) = \(folder)/ca\($1)\n" }.joined(), to: "\(folder)/ca.conf")
            try write("", to: "\(folder)/ca.options")
            try write(
                """
                create_certs_tool=\(ConfinedRun.find("swtpm_localca") ?? "")
                create_certs_tool_config=\(folder)/ca.conf
                create_certs_tool_options=\(folder)/ca.options
                active_pcr_banks=\(bank)

                """, to: "\(folder)/setup.conf")
            try await run(
                "swtpm_setup", "--tpm2", "--tpmstate", "\(folder)/state", "--create-ek-cert", "--config",
                "\(folder)/setup.conf")
            let log = try FileDescriptor.inMemory()
            let process = try await ChildProcess.spawn(
                try #require(ConfinedRun.find("swtpm")),
                [
                    "socket", "--tpm2", "--tpmstate", "dir=\(folder)/state", "--server",
                    "type=unixio,path=\(folder)/socket",
                    "--ctrl", "type=unixio,path=\(folder)/socket.ctrl", "--flags", "not-need-init,startup-clear",
                ], output: log.number)
            defer { withExtendedLifetime(log) { process.signal(SIGKILL) } }
            let tpm = SoftwareTPM(
                folder: folder, tools: TPMTools("swtpm:path=\(folder)/socket", enrolment: "\(folder)/enrolment"))
            while (try? await tpm.tools.enrol()) == nil {
                try #require(process.exit == nil)
                try await Task.sleep(for: .milliseconds(100))
            }
            return try await body(tpm)
        }
    }

    /// The root and the intermediate certificate, in PEM.
    func authorities() throws -> [UInt8] {
        try ["swtpm-localca-rootca-cert.pem", "issuer.pem"].flatMap {
            try #require(try AtomicFile.read(Array("\(folder)/ca/\($0)".utf8), sizeMax: 1 << 16))
        }
    }

    func extend(_ number: Int) async throws {
        try await Self.run(
            "tpm2_pcrextend", "--tcti", connection, "\(number):sha256=\(String(repeating: "1", count: 64))")
    }

    /// Runs a script in its folder, with tpm2-tools connected to it.
    func shell(_ script: String) async throws {
        try await Self.run("sh", "-ec", "cd \(folder); export TPM2TOOLS_TCTI=\(connection); \(script)")
    }

    private static func run(_ name: String, _ arguments: String...) async throws {
        var run = ConfinedRun(try #require(ConfinedRun.find(name)), arguments)
        (run.environment, run.timeout) = (["PATH=/usr/bin:/bin"], .seconds(300))
        let outcome = try await run.run()
        try #require(outcome.isSuccess, "\(outcome.errors)")
    }
}

func write(_ text: String, to path: String, permissions: UInt16 = 0o644) throws {
    try AtomicFile.write(Array(text.utf8), to: Array(path.utf8), permissions: permissions)
}
