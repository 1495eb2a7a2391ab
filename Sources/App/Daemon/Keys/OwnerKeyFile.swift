import Glibc
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudSystem
import Synchronization

/// `owner.key`: the owner's root secret, as it is or locked with a passphrase.
package struct OwnerKeyFile: Sendable {
    let path: String

    /// What a locked file is locked with.
    struct Lock: Sendable {
        let parameters: Argon2id.Parameters
        let salt: [UInt8]
        /// Of the passphrase.
        let key: SecretBytes
    }

    struct Opened: Sendable {
        let root: SecretBytes
        let lock: Lock?
    }

    /// Opens it. Whoever opens it again in this process is not asked again.
    /// - Throws: `KeyFileError`, `Failure`.
    func open(_ passphrase: PassphraseSource) async throws -> Opened {
        try await Self.pool.run {
            let text = try KeyFile.read(Array(path.utf8))
            guard let locked = try LockedOwnerKey(text, path: path) else {
                return Opened(root: try SecretFile.owner.secret(of: text, path: path), lock: nil)
            }
            if let known = Self.unlocked.withLock({ $0[text] }) { return known }
            let opened = try passphrase.unlocking(locked, path: path)
            Self.unlocked.withLock { $0[text] = opened }
            return opened
        }
    }

    /// - Parameter lock: `nil` writes the secret as it is.
    func write(_ root: SecretBytes, lock: Lock?, replacing: Bool = false) throws {
        guard let lock else { return try SecretFile.owner.write(root, to: path, replacing: replacing) }
        let text = try LockedOwnerKey(root, lock: lock).text
        try KeyFile.write(Array(text.utf8), to: Array(path.utf8), replacing: replacing)
    }

    /// Whose key it is, without opening it.
    func headKey() throws -> HeadKey {
        let text = try KeyFile.read(Array(path.utf8))
        if let locked = try LockedOwnerKey(text, path: path) { return locked.headKey }
        return try OwnerKeys(root: SecretFile.owner.secret(of: text, path: path)).headKey
    }

    var isLocked: Bool {
        get throws { try LockedOwnerKey(KeyFile.read(Array(path.utf8)), path: path) != nil }
    }

    static let pool = BlockingPool(label: "quloud.keys", width: 1)
    /// By what is in the file.
    private static let unlocked = Mutex<[[UInt8]: Opened]>([:])
}

/// The text of a locked key file: five lines with a title, the head key, passes and memory of Argon2id, salt, and the sealed secret.
package struct LockedOwnerKey: Sendable {
    private static let title = "quloud locked owner key 1"

    let headKey: HeadKey
    private let parameters: Argon2id.Parameters
    private let salt: [UInt8]
    private let sealed: [UInt8]

    init(_ root: SecretBytes, lock: OwnerKeyFile.Lock) throws {
        (parameters, salt) = (lock.parameters, lock.salt)
        let owner = try OwnerKeys(root: root).headKey
        headKey = owner
        let nonce = AEAD.randomNonce()
        sealed = try root.withUnsafeBytes {
            nonce + (try AEAD.seal(Array($0), key: lock.key, nonce: nonce, associatedData: owner.value.bytes))
        }
    }

    /// `nil` when it is no such text.
    /// - Throws: `Failure` when it is one, and damaged.
    package init?(_ text: [UInt8], path: String) throws(Failure) {
        let lines = String(decoding: text, as: UTF8.self).split(separator: "\n")
        guard lines.first.map(String.init) == Self.title else { return nil }
        let numbers = lines.count == 5 ? lines[2].split(separator: " ").map { Int($0) } : []
        guard numbers.count == 2, let passes = numbers[0], let memory = numbers[1], memory <= 1 << 30,
            let key = Bytes32(hex: String(lines[1])), let salt = Hex.decode(String(lines[3])),
            let sealed = Hex.decode(String(lines[4])),
            salt.count == Argon2id.saltCount,
            sealed.count == AEAD.nonceCount + OwnerKeys.rootCount + AEAD.tagCount,
            let parameters = try? Argon2id.Parameters(opsLimit: passes, memLimit: memory)
        else { throw SecretFile.owner.damage(at: path) }
        (headKey, self.parameters, self.salt, self.sealed) = (HeadKey(key), parameters, salt, sealed)
    }

    var text: String {
        """
        \(Self.title)
        \(Hex.encode(headKey.value.bytes))
        \(parameters.opsLimit) \(parameters.memLimit)
        \(Hex.encode(salt))
        \(Hex.encode(sealed))

        """
    }

    /// `nil` for another passphrase.
    func opened(with passphrase: SecretBytes) throws -> OwnerKeyFile.Opened? {
        let key = try Argon2id.derive(passphrase: passphrase, salt: salt, parameters: parameters)
        let root = try? AEAD.openSecret(
            Array(sealed.dropFirst(AEAD.nonceCount)), key: key, nonce: Array(sealed.prefix(AEAD.nonceCount)),
            associatedData: headKey.value.bytes)
        guard let root else { return nil }
        // The cipher does not commit to its key.
        guard try OwnerKeys(root: root).headKey == headKey else { return nil }
        return OwnerKeyFile.Opened(root: root, lock: .init(parameters: parameters, salt: salt, key: key))
    }
}

extension OwnerKeyFile.Lock {
    /// - Parameter parameters: how hard it is made to guess.
    package init(_ passphrase: SecretBytes, parameters: Argon2id.Parameters = .moderate) throws {
        let salt = RandomSource.bytes(Argon2id.saltCount)
        self.init(
            parameters: parameters, salt: salt,
            key: try Argon2id.derive(passphrase: passphrase, salt: salt, parameters: parameters))
    }
}
