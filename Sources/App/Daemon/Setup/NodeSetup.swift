import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudMembership
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// Makes a new node, or an owner anew from its words.
struct NodeSetup: Sendable {
    var configuration: Configuration
    var overriding: [ConfigurationOverride]
    let file: String
    /// The owner comes back from its words afterwards.
    var isForRecovery = false
    /// A new owner is pseudonymous, whatever `configuration` says so far.
    var makesPseudonym = false
    /// Friends' nodes that a recovery links to directly.
    var rescuers: [HostAndPort] = []
    /// Own stores and disks that a recovery reads.
    var sources: [Configuration.Store] = []
    /// The stores have been read, and the broker runs for the members of the lost machine.
    var isForMembersOnly = false
    /// `quloud fix`: the machine has its files and its settings, and its catalog is not to be trusted.
    var isMending = false
    /// The forgotten snapshots of the catalog that a recovery replaces; nil if there is none that can be read.
    var forgotten: [ForgottenSnapshot]?
    /// The heads that the same catalog knew.
    var formerHeads: Set<HeadMark>?

    var directory: DataDirectory { configuration.directory }

    /// All of it or nothing: what fails is undone, and what a crash leaves counts for nothing until it was begun anew.
    /// - Parameter joining: what else has to succeed before there is a node.
    /// - Returns: the recovery words of the new owner, if there is one, and what came of `joining`.
    func initialise(force: Bool, joining: (any NetworkEntry)? = nil) async throws -> (
        words: [String]?, hostName: String?
    ) {
        if force, directory.hasNode, !directory.isSettingUp {
            // Keys stay as they are, whatever becomes of the configuration.
            try writeConfiguration()
            return (nil, nil)
        }
        _ = try whatIsThere(force: force, isJoining: joining != nil)
        try directory.create()
        try directory.checkFileSystem(configuration.holder)
        let lock = try DirectoryLock(Array(directory.path.utf8))
        defer { lock.close() }
        // Again: another init may have come to its end before this one had the lock.
        let (isUnfinished, hadConfiguration) = try whatIsThere(force: force, isJoining: joining != nil)
        do {
            try AtomicFile.write(Array(file.utf8), to: Array(directory.setupMark.utf8), permissions: 0o600)
            // Whatever keys there are from here on, an init made that did not come to its end.
            if isUnfinished { removeKeys() }
            let words = try makeKeys()
            let hostName = try await joining?.run(in: directory)
            try writeConfiguration()
            _ = try AtomicFile.remove(Array(directory.setupMark.utf8))
            return (words, hostName)
        } catch {
            removeKeys()
            if !hadConfiguration { unlink(file) }
            unlink(directory.setupMark)
            throw error is Errno
                ? Failure(
                    .failed, "cannot write to \(directory.path): \(error)",
                    hint: "check the disk and the folder's permissions")
                : error
        }
    }

    /// Whether an `init` was interrupted here, and whether there is a configuration of somebody else's. No key is ever touched
    /// that was there without the mark of such an `init`.
    private func whatIsThere(force: Bool, isJoining: Bool) throws -> (isUnfinished: Bool, hasConfiguration: Bool) {
        let unfinished = try unfinishedSetup()
        if unfinished == nil {
            guard !directory.hasNode else {
                throw Failure(
                    .failed, "a node already exists in \(directory.path)",
                    hint: "use the existing node, or choose another --data-dir; keys are never overwritten")
            }
            guard !directory.hasOwner, !directory.hasCatalog else {
                throw Failure(
                    .failed, "an owner already exists in \(directory.path), but node.key is missing",
                    hint: "restore node.key from a backup, or run `quloud fix`")
            }
        }
        let hasConfiguration = access(file, F_OK) == 0 && unfinished != file
        guard force || !hasConfiguration else {
            throw Failure(
                .failed, "a configuration file already exists at \(file)",
                hint: "move it aside, or choose another file with `--config FILE`"
                    + (isJoining ? "" : ", or overwrite it with --force")
            )
        }
        return (unfinished != nil, hasConfiguration)
    }

    /// Where an interrupted `init` was to put its configuration; `nil` when none was.
    private func unfinishedSetup() throws -> String? {
        do throws(Errno) {
            let bytes = try AtomicFile.read(Array(directory.setupMark.utf8), sizeMax: 8192)
            return bytes.map { String(decoding: $0, as: UTF8.self) }
        } catch {
            // No directory can be there: making it says why.
            if [ENOTDIR, ENAMETOOLONG].contains(error.code) { return nil }
            throw Failure(
                .failed, "cannot read \(directory.setupMark): \(error)",
                hint: "check the folder's ownership, or choose another --data-dir")
        }
    }

    private func makeKeys() throws -> [String]? {
        var words: [String]?
        if configuration.owner.enabled, !isForRecovery {
            let root = RootSecret.random(isPseudonym: makesPseudonym || configuration.strangers.isPseudonymous)
            words = try RecoveryWords.encode(root)
            // Left by a recovery that failed here, they would say that a catalog is missing.
            for mark in [directory.catalogClosed.path, directory.catalogMark] { unlink(mark) }
            try SecretFile.owner.write(root, to: directory.ownerKey)
            try SecretFile.fabric.write(OwnerKeys.fabricSecret(root: root), to: directory.fabricKey)
        }
        try SecretFile.node.write(SecretBytes(random: NodeKeys.secretCount), to: directory.nodeKey)
        return words
    }

    /// Of a node that was never complete: nobody was shown its words.
    func removeKeys() {
        for path in [
            directory.ownerKey, directory.nodeKey, directory.fabricKey, directory.login, directory.authority,
            directory.roster,
        ] {
            unlink(path)
        }
    }

    func writeConfiguration() throws {
        let paths = ConfigurationPaths.current(environment: Environment.all())
        let text = try ConfigurationTemplate.render(overriding: overriding, paths: paths)
        let folder = file[..<(file.lastIndex(of: "/") ?? file.startIndex)]
        do {
            try DataDirectory(path: String(folder)).create()
            try AtomicFile.write(Array(text.utf8), to: Array(file.utf8), permissions: 0o644, replacing: true)
        } catch {
            let reason = (error as? Failure)?.message ?? "\(error)"
            throw Failure(
                .failed, "cannot write \(file): \(reason)", hint: "choose another location with `--config FILE`")
        }
    }
}
