import Synchronization

/// The newest of the values that a task sets and another reads.
package final class Latest<Value: Sendable>: Sendable {
    private let newest: Mutex<Value>

    package init(_ value: Value) { newest = Mutex(value) }

    package var value: Value { newest.withLock { $0 } }
    package func set(_ value: Value) { newest.withLock { $0 = value } }
}
