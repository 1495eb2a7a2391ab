import QuloudCore
import QuloudServices
import Synchronization

extension Session {
    /// Performs an operation that lists entries, and hands over each entry once.
    ///
    /// Without a running node, an operation that finds part of a manifest missing is run again with the broker, and lists
    /// from the start.
    func list<Wanted: Operation>(
        _ operation: Wanted, entries take: @escaping @Sendable (ArraySlice<EntryReport>) -> Void
    ) async throws -> Wanted.Report {
        let progress = Mutex(ListingProgress())
        return try await perform(operation) { batch in take(progress.withLock { $0.unseen(in: batch) }) }
    }
}

/// Recognises a listing that starts over by its first entry, which occurs only once in it.
struct ListingProgress {
    private var first: EntryReport?
    private var position = 0
    private var seen = 0

    mutating func unseen(in batch: [EntryReport]) -> ArraySlice<EntryReport> {
        if first == nil { first = batch.first } else if batch.first == first { position = 0 }
        let unseen = batch.dropFirst(seen - position)
        position += batch.count
        seen = max(seen, position)
        return unseen
    }
}
