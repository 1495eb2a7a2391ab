import QuloudCore
import Synchronization

/// Notices when a node of the running world refuses a request as too large.
final class LimitWatch: Sendable {
    private let state = Mutex<(refusal: String?, isExpected: Bool)>((nil, false))

    /// For the notes of any node.
    @Sendable static func take(_ note: Note) {
        guard note.event == .requestOversized else { return }
        JobHook.current.withLock { $0 }?.limits.state.withLock { $0.refusal = $0.refusal ?? note.text }
    }

    /// A fault has damaged a message, and so perhaps a count in it.
    func expectDamage() { state.withLock { $0.isExpected = true } }

    var problem: String? { state.withLock { $0.isExpected ? nil : $0.refusal.map { "a node \($0)" } } }
}
