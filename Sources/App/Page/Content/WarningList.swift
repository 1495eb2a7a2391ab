import QuloudServices
import Synchronization

/// The warnings that an operation gives on its way, as a command would print them.
final class WarningList: Sendable {
    private let state = Mutex<(lines: [String], more: Int)>(([], 0))
    private static let linesMax = 100

    var lines: [String] { state.withLock { $0.lines + ($0.more > 0 ? ["and \($0.more) more"] : []) } }

    @Sendable func add(_ event: OperationEvent) {
        guard case .note(let note) = event, note.isWarning else { return }
        let line = note.subject.isEmpty ? note.text : "\(note.subject): \(note.text)"
        state.withLock { if $0.lines.count < Self.linesMax { $0.lines.append(line) } else { $0.more += 1 } }
    }
}
