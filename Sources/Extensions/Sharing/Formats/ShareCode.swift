import QuloudCore
import QuloudCrypto

/// What opens a share: 16 bytes, which are the hash of what the share leads to. So whoever has it can read, and cannot lead others who have it
/// elsewhere.
package struct ShareCode: Sendable {
    package static let count = 16
    package let secret: SecretBytes

    /// `nil` for another length.
    package init?(_ secret: SecretBytes) {
        guard secret.count == Self.count else { return nil }
        self.secret = secret
    }

    /// - Throws: `RecoveryWordsError`.
    package init(words: [String]) throws(RecoveryWordsError) {
        secret = try RecoveryWords.decode(words, count: RecoveryWords.shortCount)
    }

    package var words: [String] { (try? RecoveryWords.encode(secret)) ?? [] }

    /// They sign and seal the head by which the share is found, and nothing else.
    func keys() throws(CryptoError) -> OwnerKeys {
        try OwnerKeys(root: KDF.derive(from: secret, purpose: "share"))
    }
}

/// What the head of a share leads to.
struct ShareContent: Sendable {
    private static let version: UInt8 = 1
    private static let domain = "quloud/v1/share"

    let epoch: EpochID
    /// Of the epoch's `VaultKeys`: random, so nobody can guess the code.
    let secret: SecretBytes
    /// A chunk with the `Snapshot` that is shared.
    let start: ChunkRef

    init(epoch: EpochID, secret: SecretBytes, start: ChunkRef) {
        (self.epoch, self.secret, self.start) = (epoch, secret, start)
    }

    /// Holds a secret: to be sealed at once.
    var encoded: [UInt8] {
        var writer = WireWriter(capacity: 128)
        writer.put(Self.version)
        writer.put(epoch.value)
        secret.withUnsafeBytes { writer.put(raw: $0) }
        writer.put(start)
        return writer.bytes
    }

    init(encoded: [UInt8]) throws(WireError) {
        var reader = WireReader(encoded)
        let version = try reader.integer(UInt8.self)
        guard version == Self.version else { throw .newerVersion(version) }
        epoch = EpochID(try reader.integer())
        secret = SecretBytes(copying: try reader.raw(VaultKeys.secretCount))
        start = try reader.ref()
        try reader.finish()
    }

    var code: ShareCode {
        let hash = SHA256.hash(parts: Self.domain, encoded)
        let secret = hash.withUnsafeBytes { SecretBytes(copying: UnsafeRawBufferPointer(rebasing: $0.prefix(16))) }
        guard let code = ShareCode(secret) else { preconditionFailure("a code has 16 bytes") }
        return code
    }
}
