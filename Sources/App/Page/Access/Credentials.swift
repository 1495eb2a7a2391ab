import QuloudCore
import QuloudCrypto

/// What the web UI remembers across restarts. It holds no secret, only hashes.
package struct Credentials: Codable, Sendable, Equatable {
    package var password: PasswordHash?
    /// When each session ends, in milliseconds since 1970, by the SHA-256 of its key.
    package var sessions: [String: Int64] = [:]
    /// The node was set up in a browser, and nobody has shown that the recovery phrase is written down.
    package var isPhraseUnchecked = false

    package init() {}
}

/// A password under Argon2id.
package struct PasswordHash: Codable, Sendable, Equatable {
    private var salt: String
    private var passes = 3
    private var memoryBytes = 64 << 20
    private var hash = ""

    static let lengths = 10...1024

    /// Blocks.
    init(_ password: String, salt: [UInt8]) throws {
        guard Self.lengths.contains(password.count) else {
            throw Failure(
                .usage, "the password must have \(Self.lengths.lowerBound) to \(Self.lengths.upperBound) characters",
                hint: "a few unrelated words make a good one")
        }
        self.salt = Hex.encode(salt)
        hash = try derive(password).withUnsafeBytes { Hex.encode(Array($0)) }
    }

    /// Blocks.
    func matches(_ password: String) throws -> Bool {
        guard let expected = Bytes32(hex: hash), !password.isEmpty else { return false }
        return try derive(password).constantTimeEquals(expected)
    }

    private func derive(_ password: String) throws -> SecretBytes {
        // Keyboards compose accents differently.
        var bytes = Array(NameFolding.composed(Array(password.utf8)[...]))
        return try Argon2id.derive(
            passphrase: SecretBytes(wiping: &bytes), salt: Hex.decode(salt) ?? [],
            parameters: Argon2id.Parameters(opsLimit: passes, memLimit: memoryBytes))
    }
}
