import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudPage
import QuloudPresentation
import QuloudServices
import QuloudSystem
import Synchronization

/// Carries out what the setup wizard asks for, through the same entry points as the commands.
final class BrowserSetup: FirstRun {
    private struct State {
        var report = SetupReport()
        var task: Task<Void, Never>?
        var recovery: BrowserRecovery?
        /// When the node is to start.
        var endsAt: ContinuousClock.Instant?
    }

    private let mode: SetupMode
    private let page: Configuration.Page
    private let login: PasswordLogin
    private let logger: Logger
    private let progress = Mutex(State())
    /// How long a browser has to fetch the result. The node starts without it, too.
    private static let patience = Duration.seconds(10)

    init(_ mode: SetupMode, page: Configuration.Page, login: PasswordLogin, logger: Logger) {
        (self.mode, self.page, self.login, self.logger) = (mode, page, login, logger)
    }

    /// Whether the configuration that appears is this one's doing.
    var isBusy: Bool { progress.withLock { [.working, .done].contains($0.report.phase) } }
    var isOver: Bool { progress.withLock { $0.endsAt.map { $0 <= .now } ?? false } }

    func state() -> SetupReport {
        var report = progress.withLock { $0.report }
        report.hasJoined = mode.awaitsRecovery
        report.isInContainer = Container.isHere
        report.freeBytes = MachineDisks.room(at: mode.defaults.node.dataDirectory)?.free
        report.name = Container.isGenerated(name: mode.defaults.node.shownName) ? "" : mode.defaults.node.shownName
        var machine = MachineStatus()
        machine.foldersOutsideVolumes = Container.foldersOutsideVolumes(mode.defaults)
        let hint = "mount volumes there, and start a new container before you go on"
        report.warning = machine.volumes.map { .init(Failure(.failed, $0.text, hint: hint)) }
        return report
    }

    func begin(_ request: SetupRequest) async throws {
        var plan = try SetupPlan(request, page: page, hasJoined: mode.awaitsRecovery, environment: mode.environment)
        let wanted = try mode.configuration(plan.overrides)
        // The form cannot change what the environment sets.
        if request.capacity != nil, mode.environment["QULOUD_HOLDER_CAPACITY"] == nil {
            let room = await DataDirectory.files.run {
                MachineDisks.room(at: request.friendsDisk ?? wanted.directory.blobs(wanted.holder))
            }
            try MachineDisks.requireCapacity(wanted.holder.capacity, within: room?.free, "has room for")
        }
        if let disk = request.friendsDisk { plan.keepFriendsData(in: try await BlobMove.folder(on: disk, wanted)) }
        let configuration = try mode.configuration(plan.overrides)
        let isStarted = progress.withLock { [plan] state in
            guard ![.working, .done].contains(state.report.phase) else { return false }
            state = State()
            state.report.phase = .working
            state.task = Task { await run(plan, configuration) }
            return true
        }
        guard isStarted else { throw Failure(.locked, "the setup has already begun", hint: "reload the web UI") }
    }

    func supply(_ request: SourceRequest) throws {
        let step = try BrowserRecovery.Step(request)
        try progress.withLock { state in
            guard state.report.phase == .done, let recovery = state.recovery else {
                throw Failure(.usage, "no recovery is waiting for a source", hint: "reload the web UI")
            }
            state.endsAt = nil
            state.report.phase = .working
            state.report.notes = []
            state.task = Task { await take(step, in: recovery) }
        }
    }

    func disks() async -> [DiskReport] { await MachineDisks.all(for: (try? mode.configuration([])) ?? mode.defaults) }

    func pluggedDisks() async -> [PluggedDisk] { await MachineDisks.plugged(for: mode.defaults.directory) }

    func cancel() async {
        let task = progress.withLock { $0.task }
        task?.cancel()
        await task?.value
    }

    func finish() throws {
        try progress.withLock { state in
            guard state.report.phase == .done else { throw Failure(.usage, "the setup has not finished") }
            state.endsAt = .now + .milliseconds(200)
        }
    }

    private func run(_ plan: SetupPlan, _ configuration: Configuration) async {
        var report = SetupReport()
        var recovery: BrowserRecovery?
        do {
            if let words = try await makeNode(plan, configuration) {
                try await login.setPhraseUnchecked(true)
                // The node exists, so its phrase must be shown whatever becomes of the store.
                do { try await add(plan.store) } catch { report.problem = .init(Failure(explaining: error)) }
                report.phrase = PhraseReport(words, of: try mode.configuration([]), in: mode.file)
            }
            if let words = plan.words {
                recovery = try await BrowserRecovery(words, plan, in: mode, logger: logger, emit: note)
                recovery?.describe(in: &report)
            }
            let next = try mode.configuration([]).page
            if next.listen != page.listen { report.nextAddress = "http://\(next.listen)/" }
            report.phase = .done
        } catch {
            (report.phase, report.problem) = (.failed, SetupReport.Problem(Failure(explaining: error)))
        }
        let needsOwner = !report.commands.isEmpty || plan.waitsForSources && recovery?.isOpen == true
        progress.withLock { [report, recovery] state in
            (state.report, state.recovery) = (report, recovery)
            if report.phase == .done, !needsOwner { state.endsAt = .now + Self.patience }
        }
    }

    private func take(_ step: BrowserRecovery.Step, in earlier: BrowserRecovery) async {
        var recovery = earlier
        var problem: SetupReport.Problem?
        do { try await recovery.take(step, emit: note) } catch { problem = .init(Failure(explaining: error)) }
        progress.withLock { [recovery, problem] state in
            state.recovery = recovery
            recovery.describe(in: &state.report)
            state.report.sourceProblem = problem
            state.report.phase = .done
        }
    }

    @Sendable private func note(_ event: OperationEvent) {
        guard case .note(let note) = event else { return }
        let line = note.subject.isEmpty ? note.text : "\(note.subject): \(note.text)"
        progress.withLock { $0.report.notes = $0.report.notes.suffix(19) + [line] }
    }

    /// - Returns: the words of a new owner.
    private func makeNode(_ plan: SetupPlan, _ configuration: Configuration) async throws -> [String]? {
        guard let invitation = plan.invitation else {
            guard plan.words == nil else { return nil }
            if let store = plan.store {
                try await store.makeFolder(with: configuration.directory.helper(isDaemon: true))
                try await StoreCheck(store).run()
            }
            return try await QuloudNode.initialise(
                configuration, overriding: plan.overrides, configurationFile: mode.file, force: false)
        }
        guard !configuration.directory.hasNode else { throw mode.keysWithoutFile }
        // A restart between joining and recovering has to return to the wizard.
        try mode.setAwaitsRecovery(plan.words != nil)
        return try await QuloudNode.join(
            with: invitation, configuration, overriding: plan.overrides,
            configurationFile: mode.file, recovering: plan.words
        ).words
    }

    private func add(_ choice: StoreChoice?) async throws {
        guard let choice else { return }
        let prepared = try await StoreSetup(choice, for: try mode.configuration([])).prepare()
        var edit = try ConfigurationEdit(mode.file)
        try edit.put(prepared.store, among: [])
        try edit.save(.current(environment: mode.environment))
    }
}
