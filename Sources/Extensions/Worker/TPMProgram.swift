import QuloudCore
import QuloudCrypto
import QuloudJobs
import QuloudSystem

/// Runs the programs of tpm2-tools on files in memory.
struct TPMProgram: Sendable {
    /// A word of a command line.
    enum Word: ExpressibleByStringLiteral {
        case text(String)
        /// Becomes the path of a file with this content, after the prefix. The program may write to it.
        case file([UInt8] = [], prefix: String = "")

        init(stringLiteral text: String) { self = .text(text) }
    }

    /// How the programs reach the TPM, such as "device:/dev/tpmrm0".
    let connection: String

    /// Returns the files as the program left them.
    @discardableResult
    func run(_ name: String, _ words: Word...) async throws(JobError) -> [[UInt8]] {
        guard let program = ConfinedRun.find("tpm2_\(name)") else {
            throw JobError(.tpmUnavailable, "tpm2_\(name) is not installed; it is in the package tpm2-tools")
        }
        var run = ConfinedRun(program, ["--quiet", "--tcti", connection])
        run.timeout = .seconds(120)
        do {
            for word in words {
                switch word {
                case .text(let text): run.arguments.append(text)
                case .file(let bytes, let prefix):
                    run.arguments.append(prefix + ConfinedRun.path(ofFile: run.files.count))
                    run.files.append(try .inMemory(bytes))
                }
            }
            let outcome = try await run.run()
            guard outcome.isSuccess else {
                guard !outcome.errors.contains("authorization failure") else {
                    throw JobError(
                        .tpmUnavailable,
                        "the TPM refuses the endorsement password; check [worker] endorsement_password_file")
                }
                let reason = outcome.errors.split(whereSeparator: \.isNewline).first { $0.hasPrefix("ERROR: ") }
                throw JobError(
                    .tpmUnavailable,
                    "tpm2_\(name) failed at \(connection): \(reason?.dropFirst(7) ?? outcome.exit.summary[...])")
            }
            return try run.files.map { try $0.content(countMax: 64 << 10) }
        } catch {
            throw error as? JobError ?? JobError(.tpmUnavailable, "\(error)")
        }
    }
}

/// `tpm2_makecredential`, which works without a TPM.
package struct SoftwareCredentials: CredentialMaker {
    package init() {}

    package func credential(_ secret: Bytes32, endorsementKey: [UInt8], name: [UInt8]) async throws(JobError) -> [UInt8]
    {
        try await TPMProgram(connection: "none").run(
            "makecredential", "-e", .file(endorsementKey), "-s", .file(secret.bytes), "-n", .text(Hex.encode(name)),
            "-o", .file())[2]
    }
}
