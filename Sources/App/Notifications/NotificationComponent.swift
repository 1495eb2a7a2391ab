import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudPresentation
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// Sends what the `[[notify]]` channels ask for, and records findings in the journal.
package struct NotificationComponent: Component {
    package let name = ComponentName.notifications

    private let node: any OperationRunner
    private let journal: EventJournal
    private let board: HookBoard
    private let logger: Logger
    /// What was sent to whom, and what is still to be. Without it everything is news, which is better than silence.
    private let file: StateFile<Notifier.Memories>
    private let pool = BlockingPool(label: "quloud.told", width: 1)

    package init(
        watching node: any OperationRunner, state: StateDirectory, journal: EventJournal, board: HookBoard,
        logger: Logger
    ) {
        self.node = node
        self.journal = journal
        self.board = board
        self.logger = logger
        file = StateFile(json: "told", in: state, remedy: "current problems are reported once more")
    }

    package func run(with configuration: Configuration, _ startup: Startup) async throws {
        let notifier = Notifier(
            configuration.notifies.map(Hook.init), host: configuration.node.shownName, time: SystemTime(),
            entropy: SystemEntropy(), journal: journal, logger: logger, board: board,
            memories: await pool.run { file.readOrDiscard() ?? [:] }, look: { try await look() },
            // On a full disk, which is itself to be reported, the old file stays.
            save: { memories in await pool.run { try? file.write(memories()) } })
        startup.ready()
        await notifier.run()
    }

    private func look() async throws -> Notifier.Look {
        do {
            let report = try await node.perform(StatusRequest()) { _ in }.examined(.current)
            return Notifier.Look(report.findings, undecided: report.undecided)
        } catch {
            let failure = Failure(explaining: error)
            guard !Task.isCancelled, failure != .starting, failure != .interrupted else { throw error }
            // A status that cannot be made must not silence the alarms.
            let finding = Finding(
                .attention, .componentFailed, of: "status", "cannot determine the node's status: \(failure.message)",
                hint: failure.hint ?? "")
            return Notifier.Look([finding], undecided: Set(Finding.Name.allCases).subtracting([.componentFailed]))
        }
    }
}
