import Glibc
import QuloudCore
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// Shows what an operation tells while it runs: progress and notes to standard error, listings where the command wants
/// them.
final class EventReporter: Sendable {
    private let output: Output
    private let progress: ProgressTeller
    private let start = ContinuousClock.now
    private let clock: Task<Void, Never>
    private let asked: SignalHandler
    private let entries: @Sendable ([EntryReport]) -> Void

    init(_ output: Output, entries: @escaping @Sendable ([EntryReport]) -> Void = { _ in }) {
        self.output = output
        self.entries = entries
        let (teller, start) = (ProgressTeller(output), start)
        progress = teller
        asked = SignalHandler(SIGUSR1) { teller.tell(at: start.duration(to: .now), isAsked: true) }
        clock = Task {
            while (try? await Task.sleep(for: .seconds(1))) != nil { teller.tell(at: start.duration(to: .now)) }
        }
    }

    deinit { clock.cancel() }

    func show(_ event: OperationEvent) {
        switch event {
        case .progress(let progress): self.progress.take(progress, at: start.duration(to: .now))
        case .note(let note): show(note)
        case .entries(let part): entries(part)
        }
    }

    /// Wipes the progress line, so that a result can be written.
    func finish() {
        clock.cancel()
        progress.clear()
    }

    /// A logger for work in this process: silent unless `--verbose` asks for it.
    func logger() -> Logger {
        guard output.options.verbosity > 0 else { return .silent }
        let level = output.options.verbosity > 1 ? Logger.Level.debug : .info
        return Logger(level: level, style: output.options.json ? .json : .text(time: false)) { [self] text in
            progress.clear()
            output.side(text.last == "\n" ? String(text.dropLast()) : text)
        }
    }

    /// `--quiet` keeps the warnings that explain a result. Only details need `--verbose`.
    private func isShown(_ note: NoteReport) -> Bool {
        if output.options.quiet { return note.isWarning && !Self.delays.contains(note.event) }
        let isDetail = note.event.map { $0 == .fileListed || $0.severity == .debug } ?? !(note.isWarning || note.isNews)
        return !isDetail || output.options.verbosity > 0
    }

    /// Warnings that the work outlasts. If it does not, it ends with an error of its own.
    private static let delays: Set<NodeEvent?> = [.brokerLost, .brokerStuck, .brokerDelayed]

    private func show(_ note: NoteReport) {
        guard isShown(note) else { return }
        progress.clear()
        output.side(output.options.json ? note.json : note.line)
    }
}
