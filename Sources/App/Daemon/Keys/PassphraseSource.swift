import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudSystem

/// Where the passphrase of `owner.key` comes from: a file that the configuration names, a credential that systemd gives to the service, or
/// whoever sits at the terminal.
struct PassphraseSource: Sendable {
    static let credential = "quloud.passphrase"

    /// A file with the passphrase in it; nil without one.
    let file: String?
    /// Where systemd takes the credential from. Root's commands open the key themselves, outside the service.
    var stored = "/etc/credstore/\(Self.credential)"

    init(_ configuration: Configuration, environment: [String: String] = Environment.all()) {
        if !configuration.owner.passphraseFile.isEmpty {
            file = configuration.owner.passphraseFile
        } else if let folder = environment["CREDENTIALS_DIRECTORY"], !folder.isEmpty,
            access("\(folder)/\(Self.credential)", F_OK) == 0
        {
            file = "\(folder)/\(Self.credential)"
        } else {
            file = nil
        }
    }

    /// Blocks.
    func unlocking(_ key: LockedOwnerKey, path: String) throws -> OwnerKeyFile.Opened {
        if let file { return try Self.unlocking(key, path: path, with: file) }
        var hint =
            "set [owner] passphrase_file, or the systemd credential \(Self.credential), which the packaged service "
            + "and root's commands take from \(stored)"
        // That passphrase may be another node's, or the next one, so the terminal still gets its turn.
        do { if let opened = try openingAsService(key, path: path) { return opened } } catch {
            let failure = Failure(explaining: error)
            hint = "\(failure.message); \(failure.hint ?? hint)"
        }
        for _ in 0..<3 {
            let typed = try Self.ask(
                "passphrase for \(path): ", for: "the passphrase for owner.key", else: .wrongKey, hint: hint)
            if let opened = try key.opened(with: typed) { return opened }
        }
        throw Failure(
            .wrongKey, "wrong passphrase for \(path)",
            hint: "if you have lost it, run `quloud recover` to recreate the key from your recovery phrase")
    }

    /// Nil if the service has no passphrase that this user may see.
    func openingAsService(_ key: LockedOwnerKey, path: String) throws -> OwnerKeyFile.Opened? {
        guard (try? BoundedFile.exists(stored)) == true else { return nil }
        return try Self.unlocking(key, path: path, with: stored)
    }

    /// Whether the service starts with the stored passphrase. Blocks.
    func isOpenedAsService(_ key: OwnerKeyFile) throws -> Bool {
        guard file == nil, let locked = try LockedOwnerKey(KeyFile.read(Array(key.path.utf8)), path: key.path) else {
            return false
        }
        return (try? openingAsService(locked, path: key.path)) != nil
    }

    private static func unlocking(_ key: LockedOwnerKey, path: String, with file: String) throws -> OwnerKeyFile.Opened
    {
        guard let opened = try open(key, with: file) else {
            throw Failure(
                .wrongKey, "the passphrase in \(file) does not unlock \(path)",
                hint: "put the correct passphrase in that file")
        }
        return opened
    }

    /// A key that an older version locked from a file with a byte order mark has the mark in its passphrase.
    private static func open(_ key: LockedOwnerKey, with file: String) throws -> OwnerKeyFile.Opened? {
        let (text, raw) = (try read(file), try read(file, isDecoded: false))
        return try key.opened(with: text) ?? (raw.count == text.count ? nil : key.opened(with: raw))
    }

    /// Without the line break at its end.
    static func read(_ file: String, isDecoded: Bool = true) throws(FileReadError) -> SecretBytes {
        var bytes = try BoundedFile.readSecret(file, sizeMax: 4096)
        if isDecoded { bytes = TextFile.utf8(bytes) }
        while let last = bytes.last, last == UInt8(ascii: "\n") || last == UInt8(ascii: "\r") { bytes.removeLast() }
        if bytes.isEmpty { throw FileReadError(path: file, reason: .empty) }
        return SecretBytes(wiping: &bytes)
    }

    /// Asks once, unless it is in a file.
    static func known(in file: String?, asking question: String) throws -> SecretBytes {
        if let file { return try read(file) }
        return try ask(question, for: "the passphrase", hint: "pass it with `--passphrase-file FILE`")
    }

    /// Asks twice, unless it is in a file.
    static func new(in file: String?, lengthMin: Int = 8, words: String = "four or five") throws -> SecretBytes {
        func askNew(_ question: String) throws -> SecretBytes {
            try ask(
                question, for: "the new passphrase",
                hint: "pass it in a file, with `--new-file FILE` or, for a vault, `--passphrase-file FILE`")
        }
        let given = try file.map { try read($0) } ?? askNew("new passphrase: ")
        guard given.count >= lengthMin, !given.withUnsafeBytes({ $0.contains { $0 < 0x20 } }) else {
            throw Failure(
                .usage, "the passphrase must be a single line of at least \(lengthMin) bytes",
                hint: "use \(words) random words")
        }
        guard try file != nil || askNew("repeat the passphrase: ").constantTimeEquals(given) else {
            throw Failure(.failed, "the passphrases do not match; nothing was changed", hint: "run the command again")
        }
        return given
    }

    /// A node that starts by itself would not.
    func check(_ key: OwnerKeyFile) throws {
        guard let file, let locked = try LockedOwnerKey(KeyFile.read(Array(key.path.utf8)), path: key.path),
            try Self.open(locked, with: file) == nil
        else { return }
        throw Failure(
            .partly, "the passphrase in \(file) does not unlock \(key.path), so the node will not start",
            hint: "put the new passphrase in \(file)")
    }

    private static func ask(
        _ question: String, for secret: String, else kind: Failure.Kind = .failed, hint: String
    ) throws -> SecretBytes {
        do throws(TerminalError) {
            var typed = try Terminal.askSecret(question)
            return SecretBytes(wiping: &typed)
        } catch {
            throw Failure(kind, "cannot prompt for \(secret): \(error)", hint: hint)
        }
    }
}
