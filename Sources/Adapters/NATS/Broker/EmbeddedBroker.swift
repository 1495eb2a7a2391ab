import Glibc
import QuloudCore
import QuloudRuntime
import QuloudSystem

/// A `nats-server` of our own: configured, started, watched, restarted, stopped; it never outlives this process.
package actor EmbeddedBroker {
    package enum State: Sendable, Equatable {
        case stopped
        case starting
        case running(pid: pid_t)
        /// It ended unexpectedly and is started again after a pause.
        case restarting(attempt: Int, why: String)
    }

    /// Listens on the broker's port in the server's place, and forwards to the server's port on loopback.
    /// `system` leads to the account that tells who has logged in; it is nil for a server that takes no guests.
    package typealias Front =
        @Sendable (_ port: UInt16, _ innerPort: UInt16, _ system: NATSSettings?) throws -> CloseFront
    package typealias CloseFront = @Sendable () -> Void

    private static let readyMax = Duration.seconds(60)
    private static let trimEvery = Duration.seconds(5)
    private static let crashesMax = 3
    private static let stopMax = Duration.seconds(6)

    package private(set) var config: BrokerConfig
    private let files: BrokerFiles
    private let place: any ServerPlace
    private let log: FabricLog
    private var front: Front?
    private var closeFront: CloseFront?
    private var binary: ServerBinary?
    private var login = BrokerConfig.Login(user: "", password: "")
    private var port: UInt16 = 0
    /// New at every start, so that another server on the port is not taken for ours.
    private var name = ""
    private var child: (any ServerProcess)?
    private var watcher: Task<Void, Never>?
    private var trimmer: Task<Void, Never>?
    private var stopping = false
    /// The configuration and certificates that the server is known to have read.
    private var loaded: [ServerFile: [UInt8]] = [:]
    private let reloading = AsyncLock()
    private var checkup = ServerCheckup()
    private var checkedAt = ContinuousClock.now
    private var listeners: [AsyncStream<State>.Continuation] = []

    /// nil for a single server.
    package nonisolated let clusterName: Latest<String?>

    package private(set) var state = State.stopped {
        didSet { for listener in listeners { listener.yield(state) } }
    }

    /// - Parameter log: told when the server has ended, or had to begin with an empty store.
    package init(_ config: BrokerConfig, log: @escaping FabricLog = { _ in }, behind front: Front? = nil) {
        self.front = front
        self.config = config
        clusterName = Latest(config.cluster?.name)
        self.log = log
        files = BrokerFiles(directory: config.directory)
        place =
            KeptPlace.isInstalled(at: config.keeperSocket)
            ? KeptPlace(socket: config.keeperSocket, directory: config.directory) : LocalPlace(path: files.place)
    }

    deinit {
        watcher?.cancel()
        trimmer?.cancel()
        child?.signal(SIGKILL)
    }

    /// How to connect to it; valid after `start`, and the same after every restart.
    package var settings: NATSSettings { config.clientSettings(port: port, login: login) }

    /// The binary that runs; nil before `start`.
    package var server: ServerBinary? { binary }

    /// The lines that a second machine has to put into its `node.toml`.
    package func joinInstructions() -> String { config.joinInstructions(port: port, login: login) }

    /// The state now and every change from now on; the newest 16 are kept for a slow reader.
    package func states() -> AsyncStream<State> {
        let (stream, continuation) = AsyncStream.makeStream(of: State.self, bufferingPolicy: .bufferingNewest(16))
        continuation.yield(state)
        listeners.append(continuation)
        return stream
    }

    /// The port that it listens on; valid after `start`.
    package var listeningPort: UInt16 { port }

    /// Lets these log in, and nobody else any more; those that stay are not disturbed. Certificates are read anew, too.
    /// Returns once the server has the change.
    /// - Parameter isDoorOpen: whether strangers are heard.
    package func admit(_ members: [BrokerConfig.Member], isDoorOpen: Bool) async throws(BrokerError) {
        (config.members, config.isDoorOpen) = (members, isDoorOpen)
        try await reload()
    }

    /// The same for the strangers' account.
    package func admit(strangers: [BrokerConfig.Member], linkPasswords: [String]) async throws(BrokerError) {
        config.strangers?.logins = strangers
        config.strangers?.linkPasswords = linkPasswords
        try await reload()
    }

    package func settings(in account: BrokerConfig.Account) -> NATSSettings {
        config.hostSettings(in: account, port: port)
    }

    private func reload() async throws(BrokerError) {
        guard (try? await reloading.lock()) != nil else { return }
        defer { reloading.unlock() }
        // A server that starts reads the newest files by itself.
        guard case .running = state, let child else { return }
        let inputs = try serverFiles()
        // A reload checks every login again. Before 2.9.17, it can also lose subscriptions that a route is sending.
        guard inputs != loaded else { return }
        loaded = [:]
        try await put(inputs)
        switch await ServerReload.run(child, log: files.log) {
        case .done: loaded = inputs
        case .rejected:
            throw BrokerError(.badConfiguration, "nats-server rejects the new member list; see \(files.log)")
        case .unconfirmed:
            guard !Task.isCancelled else { return }
            log(Note(.rosterFailed, "the broker has not confirmed the new member list; see \(files.log)"))
        }
    }

    /// The server logs every login and message that it refuses, so anybody can make its log grow.
    private func trimLog() async {
        // A reload reads its outcome there.
        guard (try? await reloading.lock()) != nil else { return }
        defer { reloading.unlock() }
        files.trimLog()
    }

    private func serverFiles() throws(BrokerError) -> [ServerFile: [UInt8]] {
        try config.serverFiles(port: port, login: login, name: name)
    }

    private func put(_ contents: [ServerFile: [UInt8]]) async throws(BrokerError) {
        for (file, content) in contents { try await place.put(file, content) }
    }

    /// What confined the server when it last started; nil if it never has.
    package static func savedConfinement(directory: String) -> ServerConfinement? {
        BrokerFiles(directory: directory).savedConfinement()
    }

    /// How another process of the same user reaches a broker that runs as `config` says; nil when there is none.
    package static func savedSettings(_ config: BrokerConfig) -> NATSSettings? {
        let files = BrokerFiles(directory: config.directory)
        guard let port = files.savedPort(), let login = config.login ?? files.savedLogin() else { return nil }
        return config.clientSettings(port: port, login: login)
    }

    // MARK: - Starting

    /// Starts the server and returns once it answers with JetStream; from then on it is watched and restarted.
    package func start() async throws(BrokerError) {
        guard watcher == nil, state == .stopped else { return }
        stopping = false
        state = .starting
        do throws(BrokerError) {
            let child = try await prepareAndLaunch()
            watcher = Task { [weak self] in await self?.watch(child) }
            trimmer = Task { [weak self] in
                while (try? await Task.sleep(for: Self.trimEvery)) != nil { await self?.trimLog() }
            }
        } catch {
            closeFront?()
            await place.close()
            state = .stopped
            throw error
        }
    }

    /// Another process may take a freely chosen port before the server does: then another port is chosen.
    private func prepareAndLaunch() async throws(BrokerError) -> any ServerProcess {
        var attempt = 1
        while true {
            try await prepare()
            do throws(BrokerError) {
                return try await launch()
            } catch {
                guard error.detail.contains("address already in use") else { throw error }
                let wasChosen = config.port == nil || front != nil
                guard wasChosen, attempt < 5 else { throw BrokerError(.portTaken, error.detail) }
                attempt += 1
            }
        }
    }

    private func prepare() async throws(BrokerError) {
        try config.validate()
        let binary = try await ServerBinary.find(configured: config.serverPath)
        self.binary = binary
        try files.prepare()
        let confinement = try await place.open()
        config.version = binary.version
        // Nothing rests on the store; what is in it is sent again.
        let layout = config.strangers == nil ? config.cluster?.name : "accounts"
        if !files.storeFits(binary.version, cluster: layout, confinement) {
            try await place.removeStore()
        }
        try files.claimStore(binary.version, cluster: layout, confinement)
        login = if let configured = config.login { configured } else { try files.loginOrNew(log: log) }
        closeFront?()
        port = try choosePort()
        try openFront()
        try files.save(port: port)
        name = config.serverName + "-" + String(UInt64.random(in: 0...UInt64.max), radix: 36)
        if let cluster = config.cluster {
            name = cluster.serverName
            config.idleRoutePort = try ListeningPort.free(on: BrokerConfig.innerHost, besides: port)
        }
    }

    /// Below the ephemeral range, so that no outgoing connection takes the port between two lives of the server.
    private func choosePort() throws(BrokerError) -> UInt16 {
        if let fixed = config.port {
            // The broker's service may use low ports, though the node may not.
            let isKept = place is KeptPlace && front == nil
            if isKept, ListeningPort.state(of: fixed, on: config.listenHost) == .forbidden { return fixed }
            if let obstacle = ListeningPort.obstacle(to: fixed, on: config.listenHost) {
                throw BrokerError(.portTaken, obstacle)
            }
            return fixed
        }
        if let saved = files.savedPort(), ListeningPort.isFree(saved, on: config.listenHost) { return saved }
        return try ListeningPort.free(on: config.listenHost, besides: 0)
    }

    private func openFront() throws(BrokerError) {
        guard let front else { return }
        let inner = try ListeningPort.free(on: BrokerConfig.innerHost, besides: port)
        config.innerPort = inner
        // Without `no_auth_user`, a system account makes servers before 2.9.23 let anybody in (CVE-2023-47090).
        let takesGuests = config.members != nil
        config.systemPassword = takesGuests ? BrokerFiles.newPassword() : nil
        do { closeFront = try front(port, inner, takesGuests ? settings(in: .system) : nil) } catch {
            throw BrokerError(.portTaken, "cannot listen on port \(port) of \(config.listenHost): \(error)")
        }
    }

    /// Nothing rests on the store: a server that cannot work with what it finds there begins with an empty one.
    private func launch() async throws(BrokerError) -> any ServerProcess {
        let hadStore = await place.hasStore()
        do throws(BrokerError) {
            return try await launchOnce()
        } catch {
            let isOfStore = error.kind == .cannotStart || error.kind == .notReady
            guard hadStore, isOfStore, !stopping, !error.detail.contains("address already in use") else { throw error }
            log(
                Note(
                    .brokerEmptied,
                    "the broker failed to start; retrying with an empty store: \(error.detail)"))
            try await place.removeStore()
            return try await launchOnce()
        }
    }

    private func launchOnce() async throws(BrokerError) -> any ServerProcess {
        guard let binary, !stopping else { throw BrokerError(.stopped, "stopped") }
        var launched = config
        let inputs = try serverFiles()
        try await put(inputs)
        loaded = inputs
        let program: FileDescriptor
        do { program = try .open(Array(binary.path.utf8), O_RDONLY) } catch {
            throw BrokerError(.cannotStart, "cannot read \(binary.path): \(error.message)")
        }
        let child = try await place.start(
            ServerLaunch(
                path: binary.path, program: program, environment: config.serverEnvironment,
                output: try files.openLog(), bindsLowPorts: port < 1024))
        files.save(pid: child.id)
        self.child = child
        do throws(BrokerError) {
            try await waitUntilReady(child)
            // Members may have changed while it started.
            while config != launched {
                launched = config
                loaded = [:]
                try await put(serverFiles())
                child.signal(SIGHUP)
            }
        } catch {
            await Self.end(child)
            throw error
        }
        state = .running(pid: child.id)
        (checkup, checkedAt) = (ServerCheckup(), .now)
        return child
    }

    private func waitUntilReady(_ child: any ServerProcess) async throws(BrokerError) {
        let deadline = ContinuousClock.now + Self.readyMax
        var last = "no response"
        while ContinuousClock.now < deadline, !stopping, !Task.isCancelled {
            guard child.exit == nil else {
                throw BrokerError(.cannotStart, "nats-server exited during startup: \(files.logTail())")
            }
            do throws(NATSError) {
                let connection = try await Self.connect(settings, name)
                // In a cluster, JetStream waits for servers that may be off.
                if config.cluster == nil { _ = try await JetStream(connection).accountInfo() }
                return
            } catch {
                last = error.description
                switch error.kind {
                // An empty store would not help with these.
                case .authorizationViolation, .tlsFailed, .badSettings: throw BrokerError(.badConfiguration, last)
                case .jetStreamDisabled: throw BrokerError(.notReady, last)
                default: break
                }
            }
            try? await Task.sleep(for: .milliseconds(20))
        }
        throw stopping || Task.isCancelled ? BrokerError(.stopped, "stopped") : BrokerError(.notReady, last)
    }

    private static func connect(_ settings: NATSSettings, _ name: String) async throws(NATSError) -> NATSConnection {
        let address = try BrokerAddress(settings.urls.first ?? "")
        guard try await InfoProbe.greeting(at: settings.urls.first ?? "", timeout: .seconds(2)).serverName == name
        else {
            throw NATSError(
                .unreachable, "connect to", address.description, detail: "a different server is listening there")
        }
        return try await NATSConnection.connect(settings)
    }

    // MARK: - Watching

    private func watch(_ first: any ServerProcess) async {
        var child = first
        var attempt = 0
        while true {
            let began = ContinuousClock.now
            let exit = await child.wait()
            guard !stopping else { return }
            // A minute of work counts as recovered.
            attempt = ContinuousClock.now - began > .seconds(60) ? 1 : attempt + 1
            var why = "nats-server \(exit.summary)"
            // A damaged store can let the server start, and crash it as soon as a client returns.
            if attempt >= Self.crashesMax, case .code = exit, (try? await place.removeStore()) != nil {
                log(Note(.brokerEmptied, "the broker keeps crashing; restarting it with an empty store: \(why)"))
            }
            var told = ""
            while true {
                if why != told { log(Note(.workFailed, "the broker is down, and will be restarted: \(why)")) }
                told = why
                state = .restarting(attempt: attempt, why: why)
                try? await Task.sleep(for: Self.pause(attempt))
                guard !stopping else { return }
                do throws(BrokerError) {
                    child = try await launch()
                    break
                } catch {
                    guard !stopping else { return }
                    why = error.detail
                    attempt += 1
                }
            }
        }
    }

    /// Doubles from 0.2 s to 30 s, each time somewhere between half and all of it.
    static func pause(_ attempt: Int) -> Duration {
        Backoff(.milliseconds(200), upTo: .seconds(30)).pause(after: max(attempt, 1)) * Double.random(in: 0.5...1)
    }

    // MARK: - Stopping

    /// Starts the server again without what it had stored.
    package func startWithEmptyStore() async throws(BrokerError) {
        await stop()
        try await place.removeStore()
        try await start()
    }

    package func runs(in cluster: String?) -> Bool { state != .stopped && config.cluster?.name == cluster }

    /// Starts the server again as part of another cluster, or alone.
    package func restart(in cluster: BrokerConfig.Cluster?) async throws(BrokerError) {
        await stop()
        config.cluster = cluster
        clusterName.set(cluster?.name)
        try await start()
    }

    package var hasFront: Bool { front != nil }

    /// Stops the server, and deletes its store and its files.
    package func discard() async throws {
        await stop()
        try await place.removeStore()
        let folder = try FileDescriptor.open(Array(config.directory.utf8), O_RDONLY | O_DIRECTORY)
        for name in try folder.names() where (try? folder.unlink(name)) == nil { try folder.removeTree(name) }
    }

    /// Call it every few seconds in a cluster. Stops and empties a server that fails its checkup, so that its clients
    /// turn to another; the caller starts it again.
    package func tend() async {
        guard case .running(let pid) = state, .now - checkedAt >= ServerCheckup.interval else { return }
        checkedAt = .now
        let greeting = try? await InfoProbe.greeting(at: settings.urls.first ?? "", timeout: .seconds(5))
        let hasStore = await place.hasStore()
        let fault = checkup.fault(
            in: .init(hasJetStream: greeting?.jetStream, hasStore: hasStore, log: files.lastLines(of: pid)))
        guard let fault, state == .running(pid: pid) else { return }
        log(Note(.brokerEmptied, "restarting this node's server with an empty store: it \(fault)"))
        await stop()
        // If this fails, so does the next start or checkup.
        try? await place.removeStore()
    }

    /// Stops the server and waits for its end: asked first, after six seconds forced.
    package func stop() async {
        stopping = true
        watcher?.cancel()
        trimmer?.cancel()
        if let child { await Self.end(child) }
        await watcher?.value
        // A start that was under way may have made another one meanwhile.
        if let child { await Self.end(child) }
        closeFront?()
        watcher = nil
        child = nil
        files.removePID()
        await place.close()
        state = .stopped
    }

    private static func end(_ child: any ServerProcess) async {
        child.signal(SIGTERM)
        let force = Task {
            try await Task.sleep(for: stopMax)
            child.signal(SIGKILL)
        }
        _ = await child.wait()
        force.cancel()
    }
}
