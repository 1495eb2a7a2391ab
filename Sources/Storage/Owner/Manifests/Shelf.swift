import QuloudCore

/// Keeps what was loaded last, as much as there is room for. Who wants what is being loaded already waits for the same.
package actor Shelf<Key: Hashable & Sendable, Value: Sendable> {
    private struct Item {
        let loading: Promise<Value>
        let size: Int
        var used: Int
    }

    private let capacity: Int
    private var items: [Key: Item] = [:]
    private var size = 0
    private var uses = 0

    /// - Parameter capacity: in the unit of the sizes.
    package init(capacity: Int) { self.capacity = capacity }

    package func value(_ key: Key, size: Int, load: @escaping @Sendable () async throws -> Value) async throws -> Value
    {
        // What was begun earlier may have failed for a reason that is gone.
        if items[key] != nil, let value = try? await attempt(key, size: size, load: load) { return value }
        return try await attempt(key, size: size, load: load)
    }

    private func attempt(
        _ key: Key, size: Int, load: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        let loading = want(key, size: size, load: load)
        do { return try await loading.value() } catch {
            // The load goes on for the other callers.
            try Task.checkCancellation()
            // Whoever wants it next tries again.
            if items[key]?.loading === loading { remove(key) }
            throw error
        }
    }

    /// Begins to load what will be wanted soon.
    @discardableResult
    func want(_ key: Key, size: Int, load: @escaping @Sendable () async throws -> Value) -> Promise<Value> {
        uses += 1
        if let known = items[key] {
            items[key]?.used = uses
            return known.loading
        }
        while self.size + size > capacity, let oldest = items.min(by: { $0.value.used < $1.value.used }) {
            remove(oldest.key)
        }
        let loading = Promise<Value>()
        Task {
            do { loading.fulfil(.success(try await load())) } catch { loading.fulfil(.failure(error)) }
        }
        items[key] = Item(loading: loading, size: size, used: uses)
        self.size += size
        return loading
    }

    func clear() {
        items = [:]
        size = 0
    }

    private func remove(_ key: Key) { size -= items.removeValue(forKey: key)?.size ?? 0 }
}
