import QuloudCore
import QuloudOwner
import Synchronization

/// Remembers whether the catalog was the newest when it was last compared with the heads that holders keep.
package final class HistoryWatch: Sendable {
    private let last = Mutex<HistoryError?>(nil)

    private let original = Mutex<HistoryGuard.Original?>(nil)

    /// Set if the catalog is a copy of one that is still in use.
    package var originalHistory: HistoryGuard.Original? {
        get { original.withLock { $0 } }
        set { original.withLock { $0 = newValue } }
    }

    /// In words, or `nil`.
    var problem: String? { last.withLock { $0 }?.failure.message }

    /// Runs work that begins with a comparison, and remembers how that went.
    package func watching<Value>(_ work: () async throws -> Value) async throws -> Value {
        do {
            let value = try await work()
            last.withLock { $0 = nil }
            return value
        } catch let error as HistoryError where !error.isAwaiting {
            last.withLock { $0 = error }
            throw error
        }
    }
}
