import QuloudPresentation
import QuloudServices
import Synchronization

/// Tells how far an operation is: on the line of a terminal, or, where there is none and `--verbose` asks for it, in a line of
/// its own every ten seconds.
final class ProgressTeller: Sendable {
    private struct State {
        var report: ProgressReport?
        var pace = Pace()
        var told = Duration.zero
    }

    private var interval: Duration { output.options.progressAsJSON ? .seconds(1) : .seconds(10) }

    private let output: Output
    private let line: ProgressLine?
    private let state = Mutex(State())

    init(_ output: Output) {
        self.output = output
        line = output.options.progressAsJSON ? nil : output.progress()
    }

    /// In lines of their own.
    private var writes: Bool { output.options.progressAsJSON || line == nil && output.options.verbosity > 0 }

    /// - Parameter now: since the operation began.
    func take(_ report: ProgressReport, at now: Duration) {
        state.withLock { state in
            if state.report?.phase != report.phase { state.pace = Pace() }
            state.pace.note(report.measure.done, at: now)
            if report.bytes != state.report?.bytes { state.pace.noteMovement(at: now) }
            state.report = report
        }
        tell(at: now)
    }

    /// As time goes on: the time left changes also while nothing is done.
    /// - Parameter isAsked: somebody wants a line now, whatever was told last.
    func tell(at now: Duration, isAsked: Bool = false) {
        let text = state.withLock { state -> ProgressText? in
            guard let report = state.report else { return nil }
            if writes || isAsked {
                guard isAsked || now - state.told >= interval else { return nil }
                state.told = now
            }
            return ProgressText(report: report, pace: state.pace, now: now)
        }
        guard let text else { return }
        line?.show(text.line)
        guard writes || isAsked else { return }
        if isAsked { line?.clear() }
        let isJSON = output.options.json || output.options.progressAsJSON
        output.side(isJSON ? text.json : "progress: " + SafeText.line(text.line))
    }

    /// Wipes the line, so that something else can be written.
    func clear() { line?.clear() }
}
