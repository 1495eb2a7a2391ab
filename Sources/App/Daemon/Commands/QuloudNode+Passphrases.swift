import QuloudCore
import QuloudCrypto
import QuloudSharing
import QuloudSystem

extension QuloudNode {
    /// Reads a vault's passphrase from a file, or asks for it.
    /// - Parameter isNew: asks twice, and refuses a short one.
    package static func passphraseKey(of vault: String, in file: String?, isNew: Bool) async throws -> PassphraseKey {
        try await OwnerKeyFile.pool.run {
            let typed =
                isNew
                ? try PassphraseSource.new(in: file, lengthMin: PassphraseKey.lengthMin, words: "six")
                : try PassphraseSource.known(in: file, asking: "passphrase for vault \(vault): ")
            guard let passphrase = PassphraseKey.normalised(typed) else {
                throw Failure(.usage, "the passphrase is not valid UTF-8", hint: "save its file as UTF-8")
            }
            guard !isNew || passphrase.count >= PassphraseKey.lengthMin else {
                throw Failure(
                    .usage,
                    "the passphrase must have at least \(PassphraseKey.lengthMin) bytes, because a trustee could try to guess it",
                    hint: "use six random words")
            }
            return try PassphraseKey(passphrase, vault: vault)
        }
    }
}
