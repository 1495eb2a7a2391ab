import QuloudPresentation
import Synchronization

/// One line on a terminal that is written over and over, at most ten times a second.
final class ProgressLine: Sendable {
    private struct State {
        var isShown = false
        var lastWrite: ContinuousClock.Instant?
    }

    private let width: Int
    private let write: @Sendable (String) -> Void
    private let state = Mutex(State())

    /// - Parameters:
    ///   - width: Columns of the terminal.
    ///   - write: Takes text that goes to the terminal as it is.
    init(width: Int, write: @escaping @Sendable (String) -> Void) {
        self.width = width
        self.write = write
    }

    /// Shows `text`, unless something was shown a moment ago.
    func show(_ text: @autoclosure () -> String, now: ContinuousClock.Instant = .now) {
        state.withLock { state in
            if let last = state.lastWrite, last.duration(to: now) < .milliseconds(100) { return }
            state.lastWrite = now
            state.isShown = true
            write("\r\(SafeText.line(text()).prefix(max(0, width - 1)))\u{1B}[K")
        }
    }

    /// Wipes the line, so that something else can be written.
    func clear() {
        state.withLock { state in
            guard state.isShown else { return }
            state.isShown = false
            state.lastWrite = nil
            write("\r\u{1B}[K")
        }
    }
}
