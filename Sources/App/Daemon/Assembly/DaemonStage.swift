import QuloudCore
import QuloudFiles
import QuloudServices
import QuloudSystem
import Synchronization

/// What a daemon answers to commands from the moment it has its data directory: it may be waiting for its broker, or making its
/// index anew, long before it serves.
final class DaemonStage: OperationRunner {
    private enum Phase: Sendable {
        case opening
        case waiting(String)
        case serving(NodeServices, isLinked: @Sendable () -> Bool)
    }
    static let starting = Failure(
        .locked, "the node is starting", hint: "try again in a moment; its log says what it does")
    private let phase = Mutex(Phase.opening)
    /// While it waits, commands open the catalog one after the other, and never beside the node itself.
    private let turn = Turnstile()
    private let configuration: Configuration
    private let hold: DirectoryHold
    private let logger: Logger
    private let reload: @Sendable () async throws -> Void
    private let isReloading: @Sendable () -> Bool
    private let openPage: (@Sendable () -> PageInvitation)?

    /// - Parameters:
    ///   - hold: on the data directory, of whoever made this.
    ///   - openPage: lets somebody in at the page; nil where there is none.
    ///   - reload: has the node begin anew.
    ///   - isReloading: whether somebody has asked for that.
    init(
        _ configuration: Configuration, hold: DirectoryHold, logger: Logger,
        openPage: (@Sendable () -> PageInvitation)? = nil, reload: @escaping @Sendable () async throws -> Void,
        isReloading: @escaping @Sendable () -> Bool
    ) {
        self.openPage = openPage
        (self.reload, self.isReloading) = (reload, isReloading)
        self.configuration = configuration
        self.hold = hold
        self.logger = logger
    }

    func waits(for what: String) { phase.withLock { $0 = .waiting(what) } }

    /// Returns once no command works on the catalog any more.
    func opens() async {
        _ = try? await turn.taking(.alone) { self.phase.withLock { $0 = .opening } }
    }

    /// - Parameter isLinked: whether any peer has a direct link at the moment.
    func serves(_ services: NodeServices, isLinked: @escaping @Sendable () -> Bool) {
        var services = services
        services.openPage = openPage
        phase.withLock { $0 = .serving(services, isLinked: isLinked) }
    }

    func perform<Wanted: Operation>(_ operation: Wanted, emit: @escaping Emit) async throws -> Wanted.Report {
        // What began now would work by the old configuration, and be broken off. Commands ask again.
        guard !isReloading() else { throw Self.starting }
        switch phase.withLock({ $0 }) {
        case .serving(let services, let isLinked):
            let adapted: Emit = { event in
                if let shown = OutageNotes.adapt(event, to: Wanted.self, isLinked: isLinked) { emit(shown) }
            }
            return try await services.perform(operation, emit: adapted)
        case .opening:
            throw Self.starting
        case .waiting(let what):
            guard Wanted.fabricNeed != .always else {
                throw Failure(
                    .fabricUnreachable, "the node is waiting for its broker: \(what)",
                    hint: "start the broker or check [fabric] broker; the node continues once the broker responds"
                )
            }
            return try await turn.taking(.alone) {
                try await self.performAlone(operation, waitingFor: what, emit: emit)
            }
        }
    }

    private func performAlone<Wanted: Operation>(
        _ operation: Wanted, waitingFor what: String, emit: @escaping Emit
    ) async throws -> Wanted.Report {
        guard case .waiting = phase.withLock({ $0 }) else { return try await perform(operation, emit: emit) }
        return try await NodeAssembly.with(
            configuration, for: .command(needsFabric: false), logger: logger, under: hold
        ) { assembly in
            var services = assembly.services(isDaemon: true)
            services.reload = reload
            services.openPage = openPage
            services.waiting = "for its broker: \(what)"
            return try await services.perform(operation, emit: emit)
        }
    }
}
