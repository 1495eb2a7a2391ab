import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudMembership
import QuloudPresentation
import QuloudRuntime
import QuloudSQLite
import QuloudServices
import QuloudSystem

/// What the user has told `quloud fix`.
package struct FixChoices: Sendable, Equatable {
    /// To be replaced although the node cannot tell that they are lost.
    package var parts: Set<NodePart> = []
    /// The recovery phrase, where `owner.key` is lost.
    package var words: [String]?
    /// A member's new invitation, where `node.key` is lost.
    package var code: InviteCode?
    /// The node has never made a backup, so there is no catalog to fetch.
    package var startsEmpty = false

    package init() {}
}

/// Replaces a node's lost files, in the order in which they depend on each other. It only clears the way: joining,
/// the recovery and the node's next start do the rebuilding. Each step can be repeated after an interruption.
struct NodeFix {
    let configuration: Configuration
    let file: String
    let choices: FixChoices
    let logger: Logger
    let emit: Emit

    private var directory: DataDirectory { configuration.directory }
    private var blobs: String { directory.blobs(configuration.holder) }
    private static let indexFiles = [
        "index.sqlite", "index.sqlite-wal", "index.sqlite-shm", "store.id", "store.bucket",
    ]
    private static let catalogFiles = [
        "catalog.sqlite", "catalog.sqlite-wal", "catalog.sqlite-shm", "catalog.closed", "had-catalog",
    ]

    /// In the order of the steps.
    static func parts(of configuration: Configuration, named: Set<NodePart>) -> [NodePart] {
        let directory = configuration.directory
        var parts = named.subtracting([.configuration])
        if directory.nodeKeyFault != nil { parts.insert(.nodeKey) }
        if configuration.owner.enabled {
            if directory.ownerKeyFault != nil { parts.insert(.ownerKey) }
            let hasLostBoth = parts.contains(.ownerKey) && !directory.hasCatalog
            if directory.catalogFault != nil || directory.isRecovering || hasLostBoth { parts.insert(.catalog) }
        }
        return NodePart.allCases.filter(parts.contains)
    }

    static func lock(_ directory: DataDirectory) throws -> DirectoryLock {
        do { return try DirectoryLock(Array(directory.path.utf8)) } catch {
            guard case .alreadyLocked = error else { throw error }
            throw Failure(
                .locked, "cannot replace files in \(directory.path) while the node is running",
                hint: "stop it first, for example with `systemctl stop quloud`")
        }
    }

    func run() async throws -> FixReport {
        if !directory.hadNode { try directory.requireNode() }
        let parts = Self.parts(of: configuration, named: choices.parts)
        try check(parts)
        var report = FixReport()
        var old = ReplacedFiles(at: SystemTime().now)
        // The recovery writes the key, and shows that the phrase is right.
        let recovers = parts.contains(.catalog) && !choices.startsEmpty
        for part in parts where part != .ownerKey || !recovers {
            try await old.undoingOnFailure { old in
                let text = try await fix(part, among: parts, &old, &report)
                report.fixed.append(.init(part, text))
                // The report would not be shown if a later step failed.
                if part != parts.last {
                    emit(.note(NoteReport(isWarning: false, isNews: true, text: "fixed \(part.rawValue)")))
                }
            }
        }
        report.kept += old.folders
        return report
    }

    /// Refuses before anything is changed.
    private func check(_ parts: [NodePart]) throws {
        guard !parts.isEmpty else { return }
        try directory.requireUser()
        try Self.lock(directory).close()
        func refuse(_ part: NodePart, _ reason: String, _ hint: String) -> Failure {
            Failure(.usage, "cannot fix \(part.rawValue): \(reason)", hint: hint)
        }
        if parts.contains(.catalog), !configuration.owner.enabled {
            throw refuse(.catalog, "this node has no owner role", "run `quloud doctor`")
        }
        if parts.contains(.broker), configuration.fabric.broker != .embedded {
            throw refuse(.broker, "this node does not run the broker", "run `quloud fix broker` on the broker host")
        }
        if parts.contains(.broker), (try? directory.state.cluster.read())?.active.isEmpty == false {
            throw refuse(
                .broker, "its co-hosts would bring the store back",
                "start the node, remove them with `quloud hub remove`, and add them again; that resets the store")
        }
        guard parts.contains(.nodeKey) else { return }
        if directory.hasJoined, choices.code == nil {
            throw refuse(
                .nodeKey, "a new key gives this node a new id, which the broker host has to admit",
                "run `quloud invite NAME --replace` there, and then `quloud fix --code CODE` here")
        }
        // Blobs on a disk that is not mounted now would stay in the way.
        if configuration.holder.store.isEmpty, !parts.contains(.blobs) {
            _ = try StoreOpening(directory: directory, blobs: blobs).inspect()
        }
    }

    private func fix(
        _ part: NodePart, among parts: [NodePart], _ old: inout ReplacedFiles, _ report: inout FixReport
    ) async throws -> String {
        if part == .catalog, !choices.startsEmpty {
            return try await recoverCatalog(withKey: parts.contains(.ownerKey), &old, &report)
        }
        let lock = try Self.lock(directory)
        defer { lock.close() }
        switch part {
        case .configuration: return ""
        case .nodeKey: return try await replaceNodeKey(&old)
        case .ownerKey: return try await replaceOwnerKey(trustsCatalog: !parts.contains(.catalog), &old)
        case .blobs: return try await resetBlobs(&old)
        case .broker:
            try old.moveAway(["store.version"], in: directory.broker)
            return "the broker starts with an empty store next time; no backup depends on that store"
        case .catalog:
            try old.moveAway(Self.catalogFiles, in: directory.path)
            return "the node starts with an empty catalog next time"
        }
    }

    // MARK: Keys

    private func replaceNodeKey(_ old: inout ReplacedFiles) async throws -> String {
        let hadBlobs = directory.hasIndex
        // Only the lost key opens any of this.
        if configuration.holder.store.isEmpty { try moveStoreAway(of: directory, in: blobs, &old) }
        let strangers = StrangerStore(configuration)
        if !strangers.holder.blobDirectory.isEmpty {
            try moveStoreAway(of: strangers.directory, in: strangers.blobs, &old)
        }
        try old.moveAway(Self.indexFiles + ["deeds", "strangers", "node.key"], in: directory.path)
        try SecretFile.node.write(SecretBytes(random: NodeKeys.secretCount), to: directory.nodeKey)
        do { try await rejoin() } catch {
            unlink(directory.nodeKey)
            throw error
        }
        // Holders count this owner's usage by its node.
        if configuration.owner.enabled {
            try AtomicFile.write([], to: Array(directory.rebookingMark.utf8), permissions: 0o600, replacing: true)
        }
        let bucket = configuration.holder.store.isEmpty ? "" : "; give holder.store a new prefix"
        let loss = "; it cannot read what it stored for others, whose nodes repair the loss"
        return "created a new node.key, and with it the node id \(try directory.nodeKeys().id.short)"
            + (hadBlobs ? loss + bucket : "")
    }

    private func moveStoreAway(of owner: DataDirectory, in folder: String, _ old: inout ReplacedFiles) throws {
        // Never another node's store.
        guard (try? StoreOpening(directory: owner, blobs: folder).inspect()) != nil else { return }
        let shards = (0...UInt8.max).map { Hex.encode([$0]) }
        try old.moveAway(shards + ["tmp", "quarantine", "format"], in: folder)
    }

    private func rejoin() async throws {
        let ticket: JoinTicket
        var words: [String]?
        if configuration.isStranger {
            let strangers = configuration.strangers
            ticket = try JoinTicket(link: strangers.link, isPseudonymous: strangers.isPseudonymous)
            // The phrase leads to its old seat.
            if configuration.owner.enabled { words = try await phrase() }
        } else if let code = choices.code, case .member(let address, _) = QuloudNode.recoveryRoute(configuration) {
            ticket = .invitation(address: HostAndPort(address, defaultPort: HostAndPort.brokerPort), code)
        } else {
            return try succeedAsHost()
        }
        _ = try await QuloudNode.join(
            with: ticket, configuration, overriding: [], configurationFile: file, recovering: words)
    }

    /// Members still have rosters of the old id. As after a recovery, those must not be taken for a second host's.
    private func succeedAsHost() throws {
        guard var book = try directory.state.members.read(), !book.list.members.isEmpty else { return }
        let list = book.list
        let gathering = MemberList.Gathering(
            since: SystemTime().now, number: list.number, removed: list.gathering?.removed ?? [])
        book.list = MemberList(list.members, number: list.number, gathering: gathering)
        book.list.renumber()
        try directory.state.members.write(book)
    }

    /// - Parameter trustsCatalog: false if that is lost too.
    private func replaceOwnerKey(trustsCatalog: Bool, _ old: inout ReplacedFiles) async throws -> String {
        let root = try TypedWords.root(try await phrase())
        if trustsCatalog {
            let catalog = try await SQLiteOwnerCatalog.open(at: directory.catalog)
            var refusal: (any Error)?
            do { try await OwnerRole.check(catalog, belongsTo: OwnerKeys(root: root), directory) } catch {
                refusal = error
            }
            try await catalog.close()
            if let refusal, Failure(explaining: refusal).kind != .wrongKey { throw refusal }
            guard refusal == nil else {
                throw Failure(
                    .wrongKey, "this is not the recovery phrase of \(directory.catalog); nothing was changed",
                    hint: "check the words; if you have replaced the phrase, use the newest one")
            }
        }
        try old.moveAway(["owner.key"], in: directory.path)
        try SecretFile.owner.write(root, to: directory.ownerKey)
        return "wrote owner.key from the recovery phrase; if it had a passphrase, run `quloud key passphrase`"
    }

    private func phrase() async throws -> [String] {
        if let words = choices.words { return words }
        let aside = directory.isRecovering ? try OwnerAside(interruptedIn: directory)?.key : nil
        let key = aside.flatMap { FileAccess.exists($0.path) ? $0 : nil } ?? OwnerKeyFile(path: directory.ownerKey)
        return try RecoveryWords.encode(try await key.open(PassphraseSource(configuration)).root)
    }

    // MARK: Data

    private func resetBlobs(_ old: inout ReplacedFiles) async throws -> String {
        try old.moveAway(Self.indexFiles, in: directory.path)
        let text =
            "the node indexes what is in \(configuration.holder.store.isEmpty ? blobs : configuration.holder.store)"
            + " when it starts, and the owners repair the rest"
        guard configuration.holder.store.isEmpty else { return text }
        if FileBlobStore.hasUnreadableMarker(Array(blobs.utf8)) { try old.moveAway(["format"], in: blobs) }
        // Shows that the node will be able to use the folder.
        _ = try await FileBlobStore.open(Array(blobs.utf8))
        return text
    }

    private func recoverCatalog(withKey isKeyLost: Bool, _ old: inout ReplacedFiles, _ report: inout FixReport)
        async throws -> String
    {
        let words = try await phrase()
        let key = OwnerKeyFile(path: directory.ownerKey)
        let passphrase = (try? key.isLocked) == true ? try await key.open(PassphraseSource(configuration)).lock : nil
        // A recovery that was interrupted may have been setting up a new machine.
        let setup = NodeSetup(
            configuration: configuration, overriding: [], file: file, isMending: !directory.isRecovering)
        if isKeyLost {
            let lock = try Self.lock(directory)
            defer { lock.close() }
            try old.moveAway(Self.catalogFiles + ["owner.key"], in: directory.path)
        }
        let before = Set(Self.asideCatalogs(in: directory))
        do {
            let telling: Emit = { [emit, keepsPassphrase = passphrase != nil] event in
                if keepsPassphrase, case .note(let note) = event, note.event == .keyUnlocked { return }
                emit(event)
            }
            report.recovery = try await QuloudNode.explained {
                try await setup.recover(words: words, RecoverRequest(), logger: logger, emit: telling)
            }
        } catch let failure as Failure {
            guard failure.kind == .notFound, !isKeyLost else { throw failure }
            let hint = "if this node has never made a backup, run `quloud fix catalog --empty`"
            throw Failure(
                failure.kind, failure.messages, hint: [failure.hint, hint].compactMap(\.self).joined(separator: "; "))
        }
        if let passphrase { try key.write(try TypedWords.root(words), lock: passphrase, replacing: true) }
        // It has never left its network.
        if configuration.runsSharedBroker { report.recovery?.network = nil }
        report.kept += Self.asideCatalogs(in: directory).filter { !before.contains($0) }
        return isKeyLost ? "wrote owner.key from the recovery phrase, and rebuilt the catalog" : "rebuilt the catalog"
    }

    private static func asideCatalogs(in directory: DataDirectory) -> [String] {
        let names = (try? FileDescriptor.open(Array(directory.path.utf8), O_RDONLY | O_DIRECTORY).names()) ?? []
        let paths = names.map { directory.path + "/" + String(decoding: $0, as: UTF8.self) }
        return paths.filter { $0.hasPrefix(directory.catalog + ".before-") }.sorted()
    }
}
