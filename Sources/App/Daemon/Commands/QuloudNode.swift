import Glibc
import QuloudConfiguration
import QuloudControl
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudMembership
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// The entry points that the commands call; everything behind them is wired here and nowhere else.
package enum QuloudNode {
    /// Makes data directory, keys and configuration of a new node, and returns the recovery words, or nil for a node
    /// without the owner role. Keys that are there are never replaced.
    ///
    /// - Parameters:
    ///   - overriding: what was given on the command line, for the configuration file.
    ///   - configurationFile: where to write the configuration; absolute.
    package static func initialise(
        _ configuration: Configuration, overriding: [ConfigurationOverride], configurationFile: String, force: Bool
    ) async throws -> [String]? {
        let setup = NodeSetup(configuration: configuration, overriding: overriding, file: configurationFile)
        return try await setup.initialise(force: force).words
    }

    /// After a node has left whom it joined: from now on it runs a broker of its own.
    package static func forgetFabric(_ configuration: Configuration, configurationFile: String) async throws {
        let directory = configuration.directory
        guard directory.hasJoined || configuration.isStranger else {
            throw Failure(
                .notFound, "this node did not join a network by invitation",
                hint:
                    "to stop using an external broker, set broker = \"embedded\" under [fabric] in "
                    + "\(configurationFile)"
            )
        }
        var edits: [(key: String, value: String)] = []
        if configuration.isStranger { edits += [("strangers.link", ""), ("holder.enabled", "true")] }
        if configuration.strangers.store { edits.append(("strangers.store", "false")) }
        // No stranger can reach its data any more.
        if configuration.strangers.capacity > 0 { edits.append(("strangers.capacity", "0")) }
        let overrides = edits.map { ConfigurationOverride(key: $0.key, value: $0.value, flag: "leave") }
        try ConfigurationEdit.set(Joining.none + overrides, in: configurationFile)
        try directory.state.offer.write(nil)
        try directory.state.escrow.write(nil)
        for path in [directory.roster, directory.authority, directory.login, directory.aliasLogin, directory.peers] {
            unlink(path)
        }
    }

    /// The recovery words of the owner that is here, for its eyes only.
    package static func recoveryWords(_ configuration: Configuration) async throws -> [String] {
        let directory = configuration.directory
        try directory.requireNode()
        guard directory.hasOwner, !directory.isRecovering else {
            throw Failure(
                .notFound, "no owner found in \(directory.path)",
                hint: "run `quloud recover` to recover one from its recovery phrase")
        }
        try await RootKeys(directory).settle { _ in }
        let key = OwnerKeyFile(path: directory.ownerKey)
        return try RecoveryWords.encode(try await key.open(PassphraseSource(configuration)).root)
    }

    /// Locks the owner's key with a passphrase, or another one; with none, opens it.
    ///
    /// - Parameter path: a file with the new one; asks for it on the terminal without.
    /// - Returns: the service's credential, if that opened the key before and no longer does.
    @discardableResult
    package static func lockOwnerKey(
        _ configuration: Configuration, newPassphraseIn path: String?, removes: Bool
    ) async throws -> String? {
        let directory = configuration.directory
        try directory.requireNode()
        try await RootKeys(directory).settle { _ in }
        // A node that runs keeps others from changing the key, too.
        let lock = directory.daemon.isThere ? nil : try DirectoryLock(Array(directory.path.utf8))
        defer { lock?.close() }
        let file = OwnerKeyFile(path: directory.ownerKey)
        let source = PassphraseSource(configuration)
        let root = try await file.open(source).root
        return try await OwnerKeyFile.pool.run { () throws -> String? in
            let wasStored = try source.isOpenedAsService(file)
            let lock = removes ? nil : try OwnerKeyFile.Lock(PassphraseSource.new(in: path))
            try file.write(root, lock: lock, replacing: true)
            try source.check(file)
            guard wasStored, !removes, try !source.isOpenedAsService(file) else { return nil }
            return source.stored
        }
    }

    /// Writes a new file that this user alone can read.
    ///
    /// - Throws: `Failure`.
    package static func writeSecret(_ text: String, to path: RawText) throws {
        do throws(KeyFileError) {
            try KeyFile.write(Array(text.utf8), to: path.bytes)
        } catch {
            throw Failure(
                .failed, error.kind == .exists ? "\(path) already exists" : "\(error)", hint: "choose another file name"
            )
        }
    }

    /// Writes a new file that is meant for others to read.
    package static func writeDocument(_ text: String, to path: RawText) throws(Failure) {
        do {
            try AtomicFile.write(Array(text.utf8), to: path.bytes, replacing: false)
        } catch {
            throw Failure(.failed, "cannot write \(path): \(error.message)", hint: "choose another file name")
        }
    }

    /// Gives the owner a new root secret, and so new recovery words. Returns how many other nodes keep the head that they lead to.
    ///
    /// - Parameter confirm: shows the new words, and returns when they are written down; nothing has changed before.
    /// - Throws: `Failure`.
    package static func changeRoot(
        _ configuration: Configuration, logger: Logger, emit: @escaping Emit,
        confirm: @escaping @Sendable ([String]) async throws -> Void
    ) async throws -> Int {
        try await explained {
            let directory = configuration.directory
            try directory.requireNode()
            guard !directory.daemon.isThere else {
                throw Failure(
                    .locked, "cannot replace the recovery phrase while the node is running",
                    hint: "stop it first, for example with `systemctl stop quloud`, and start it again afterwards")
            }
            // Opens what it will need, before anybody writes down words.
            let old = try await OwnerKeyFile(path: directory.ownerKey).open(PassphraseSource(configuration)).root
            let root = RootSecret.random(
                isPseudonym: RootSecret.isPseudonym(old) || configuration.strangers.isPseudonymous)
            try await confirm(RecoveryWords.encode(root))
            return try await RootKeys(directory).change(to: root, configuration, logger: logger, emit: emit)
        }
    }

    /// Carries an operation out: by the running daemon if there is one, else in this process under the lock.
    ///
    /// - Throws: `Failure`.
    package static func perform<Wanted: Operation>(
        _ operation: Wanted, configuration: Configuration, logger: Logger, emit: @escaping Emit
    ) async throws -> Wanted.Report {
        do {
            return try await carryOut(operation, configuration: configuration, logger: logger, emit: emit)
        } catch let failure as Failure {
            throw RescuedNode.explaining(failure, on: configuration)
        }
    }

    private static func carryOut<Wanted: Operation>(
        _ operation: Wanted, configuration: Configuration, logger: Logger, emit: @escaping Emit
    ) async throws -> Wanted.Report {
        try await explainedOnceReady {
            let directory = configuration.directory
            try directory.requireNode()
            if Wanted.name == FriendsRequest.name, RescuedNode.isHere(configuration) { throw RescuedNode.noFriends }
            if let daemon = ControlClient(path: directory.controlSocket) {
                return try await daemon.perform(operation, emit: emit)
            }
            func here<Value: Sendable>(
                withFabric: Bool, _ body: @escaping @Sendable (NodeServices) async throws -> Value
            ) async throws -> Value {
                try await Node.withCommand(configuration, withFabric: withFabric, logger: logger, body)
            }
            do {
                return try await here(withFabric: Wanted.fabricNeed == .always) {
                    try await $0.perform(operation, emit: emit)
                }
            } catch {
                let kind = Failure(explaining: error).kind
                if Wanted.fabricNeed == .ifIncomplete, [.failed, .fabricUnreachable].contains(kind) {
                    return try await here(withFabric: true) { try await $0.perform(operation, emit: emit) }
                }
                if kind == .fabricUnreachable {
                    try await here(withFabric: false) { try await operation.check(in: $0) }
                }
                throw error
            }
        }
    }

    /// The daemon, for whoever asks it again and again, and does not work in its place while it is away.
    package static func running(_ configuration: Configuration) -> any OperationRunner {
        configuration.directory.daemon
    }

    /// Carries an operation out in this process even where a daemon runs, for whoever may do what the daemon may not.
    ///
    /// - Throws: `Failure`.
    package static func performBeside<Wanted: Operation>(
        _ operation: Wanted, configuration: Configuration, logger: Logger, emit: @escaping Emit
    ) async throws -> Wanted.Report {
        let directory = configuration.directory
        guard directory.daemon.isThere else {
            return try await perform(operation, configuration: configuration, logger: logger, emit: emit)
        }
        return try await explained {
            try await OwnerBeside(configuration: configuration).with(logger: logger, emit: emit) {
                try await $0.perform(operation, emit: emit)
            }
        }
    }

    /// Lets `work` ask many things one after the other: of the running daemon if there is one, else of a node that is opened for as long as
    /// it takes.
    ///
    /// - Throws: `Failure`.
    package static func asking<Value: Sendable>(
        _ configuration: Configuration, withFabric: Bool = true, logger: Logger,
        _ work: @escaping @Sendable (any OperationRunner) async throws -> Value
    ) async throws -> Value {
        try await explainedOnceReady {
            let directory = configuration.directory
            try directory.requireNode()
            if directory.daemon.isThere { return try await work(directory.daemon) }
            return try await Node.withCommand(configuration, withFabric: withFabric, logger: logger) {
                try await work($0)
            }
        }
    }

    /// Whether a daemon or a command works in this configuration's data directory.
    package static func isRunning(_ configuration: Configuration) -> Bool {
        let directory = configuration.directory
        guard directory.hasNode else { return false }
        do throws(DirectoryLockError) {
            try DirectoryLock(Array(directory.path.utf8)).close()
            return false
        } catch {
            if case .alreadyLocked = error { return true }
            return directory.daemon.isThere
        }
    }

    /// Whether the node was recovered from a friend and has no broker yet.
    package static func isRescued(_ configuration: Configuration) -> Bool { RescuedNode.isHere(configuration) }

    /// Whether a node that was asked will answer in a moment, when it has begun anew.
    package static func isRestarting(_ error: any Error) -> Bool {
        guard let failure = error as? Failure else { return false }
        // A node that stops breaks off what it is doing.
        if failure.kind == .interrupted { return !Task.isCancelled && failure != .cancelled }
        return [Failure.starting, ControlClient.unheard, ControlClient.lost, RunningNode.nobody].contains(failure)
    }

    /// Brings an owner back from the recovery words. Writes keys and catalog into a data directory without an owner, and
    /// the configuration if there is none at `configurationFile`.
    ///
    /// - Parameters:
    ///   - oldWords: those under which the lost machine founded its fabric, if they were replaced since.
    ///   - rescuers: link addresses of friends' nodes, to recover from without a broker.
    /// - Throws: `Failure`.
    package static func recover(
        words: [String], oldWords: [String]? = nil, _ request: RecoverRequest = RecoverRequest(),
        from rescuers: [HostAndPort] = [], stores: [StoreChoice] = [], configuration: Configuration,
        overriding: [ConfigurationOverride],
        configurationFile: String, logger: Logger, emit: @escaping Emit
    ) async throws -> RecoverReport {
        try await explained {
            let setup = NodeSetup(
                configuration: configuration, overriding: overriding, file: configurationFile, rescuers: rescuers)
            return try await setup.finding(stores, words: words).recover(
                words: words, oldWords: oldWords, request, logger: logger, emit: emit)
        }
    }

    /// Examines a node without changing anything.
    package static func examine(_ configuration: Configuration, configurationFile: String?) async -> [Finding] {
        await Doctor(configuration: configuration, file: configurationFile).examine()
    }

    /// Keeps secrets out of core dumps and other processes' reach. The first thing a process does.
    package static func harden() { ProcessHardening.apply() }

    /// A daemon that is starting answers in a moment, so a command waits for it.
    private static func explainedOnceReady<Value>(_ work: () async throws -> Value) async throws -> Value {
        let start = ContinuousClock.now
        // The lock alone may be another command's, which can keep it for hours.
        var patience = Duration.seconds(5)
        while true {
            do { return try await work() } catch {
                let isStarting = [Failure.starting, ControlClient.unheard].contains(error as? Failure)
                if isStarting { patience = .seconds(30) }
                guard isStarting || error is DirectoryLockError, ContinuousClock.now < start + patience else {
                    throw RescuedNode.explaining(Failure(explaining: error))
                }
                try await Task.sleep(for: .milliseconds(100))
            }
        }
    }

    static func explained<Value>(_ work: () async throws -> Value) async throws -> Value {
        do { return try await work() } catch { throw RescuedNode.explaining(Failure(explaining: error)) }
    }
}
