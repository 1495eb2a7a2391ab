import QuloudCore

/// Lets an operation wait for the reader of its events, so that a long listing does not pile up in the node.
package enum Backpressure {
    /// Returns when the reader has caught up. Unset where `emit` itself blocks until an event is handled.
    package static let wait = TaskLocal<(@Sendable () async -> Void)?>(wrappedValue: nil)
}

/// Emits the entries of a listing in batches, no faster than they are read.
struct EntryListing {
    private let emit: Emit
    private var batch: [EntryReport] = []
    private(set) var count = 0

    private static let batchSize = 500

    init(_ emit: @escaping Emit) { self.emit = emit }

    mutating func add(_ entry: EntryReport) async throws {
        batch.append(entry)
        count += 1
        if batch.count == Self.batchSize { try await flush() }
    }

    mutating func flush() async throws {
        guard !batch.isEmpty else { return }
        await Backpressure.wait.get()?()
        try Task.checkCancellation()
        emit(.entries(batch))
        batch = []
    }
}
