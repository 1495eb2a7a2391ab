import Synchronization

/// What several tasks find, in the order of finding.
package final class Gathered<Item: Sendable>: Sendable {
    private let items = Mutex<[Item]>([])

    package init() {}

    package var all: [Item] { items.withLock { $0 } }

    /// All that were found, with this one.
    @discardableResult
    package func add(_ item: Item) -> [Item] {
        items.withLock { items in
            items.append(item)
            return items
        }
    }
}
