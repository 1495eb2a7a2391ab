import Synchronization

/// Who has answered a question to all: whoever answers again does not use up the places of others.
package final class Heard<Key: Hashable & Sendable>: Sendable {
    private let keys = Mutex<Set<Key>>([])

    package init() {}

    /// True the first time.
    package func isNew(_ key: Key) -> Bool { keys.withLock { $0.insert(key).inserted } }
}
