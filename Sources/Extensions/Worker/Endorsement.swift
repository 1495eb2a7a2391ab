import Glibc
import QuloudCore
import QuloudCrypto
import QuloudJobs
import QuloudSystem

/// What an operator supplies for a TPM's endorsement key. An empty path stands for no file.
package struct Endorsement: Sendable {
    private let certificateFile: String
    private let passwordFile: String

    private static let pool = BlockingPool(label: "quloud.endorsement", width: 1)

    package init(certificateFile: String = "", passwordFile: String = "") {
        (self.certificateFile, self.passwordFile) = (certificateFile, passwordFile)
    }

    /// For tpm2-tools. It is passed as a file, because every user can read a command line.
    func password() async throws -> TPMProgram.Word {
        guard !passwordFile.isEmpty else { return "" }
        let password = TextFile.secret(try await Self.content(of: passwordFile))
        return .file(Array(password.utf8), prefix: "file:")
    }

    /// In DER; nil without a file.
    func certificates() async throws -> [UInt8]? {
        guard !certificateFile.isEmpty else { return nil }
        let content = try await Self.content(of: certificateFile)
        let blocks = TextFile.text(content).split(
            separator: "-----BEGIN CERTIFICATE-----", omittingEmptySubsequences: false
        ).dropFirst()
        let decoded = blocks.flatMap { block -> [UInt8] in
            let text: String = String(block.prefix { $0 != "-" }).filter { !$0.isWhitespace }
            return Base64.decode(text) ?? []
        }
        let chain = Self.unpadded(blocks.isEmpty ? content : decoded)
        guard !chain.isEmpty else {
            throw JobError(.tpmUnavailable, "\(certificateFile) has no certificate in PEM or DER")
        }
        return chain
    }

    /// The certificates at the start. Each is a DER sequence with a length of two bytes.
    static func unpadded(_ bytes: [UInt8]) -> [UInt8] {
        var end = 0
        while bytes.count >= end + 4, bytes[end] == 0x30, bytes[end + 1] == 0x82 {
            let next = end + 4 + 256 * Int(bytes[end + 2]) + Int(bytes[end + 3])
            guard next <= bytes.count else { break }
            end = next
        }
        return Array(bytes[..<end])
    }

    private static func content(of path: String) async throws -> [UInt8] {
        do {
            return try await pool.run {
                try FileDescriptor.open(Array(path.utf8), O_RDONLY | O_NONBLOCK).readToEnd(sizeMax: 64 << 10)
            }
        } catch {
            throw JobError(.tpmUnavailable, "cannot read \(path), which [worker] names: \(error)")
        }
    }
}
